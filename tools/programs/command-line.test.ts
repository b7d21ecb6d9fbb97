import { expect, it, vi } from "vitest";
import { createCommand } from "./command-line.ts";

it.each([
  [[], "a command is missing"],
  [["sideways"], "unknown command 'sideways'"],
  [["up", "--nmae", "a"], "unknown option '--nmae'"],
  [["up", "--name"], "option '--name <name>' argument missing"],
  [["up", "extra"], "too many arguments"],
])("refuses %j, and runs no command", (args, reason) => {
  const up = vi.fn<() => void>();
  const program = createCommand("tool").configureOutput({ writeErr: () => undefined });
  program.command("up").option("--name <name>").action(up);
  expect(() => program.parse(args, { from: "user" })).toThrow(
    `CLUSTER_USAGE: an argument at the command line: ${reason}`,
  );
  expect(up).not.toHaveBeenCalled();
});
