// Ends a command with a specific exit code. program.ts catches it and prints nothing.

export class CommandEnd extends Error {
  readonly exitCode: number;

  constructor(exitCode: number) {
    super(`ended with exit code ${exitCode}`);
    this.name = "CommandEnd";
    this.exitCode = exitCode;
  }
}
