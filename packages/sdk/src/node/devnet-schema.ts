// The lines of JSON that `timed devnet` exchanges with a test suite.

import * as z from "zod";

/** `--json` prints it on standard output when the devnet runs. */
export const RunningDevnetSchema = z.object({
  chainId: z.string(),
  directory: z.string(),
  genesisFile: z.string(),
  nodes: z.array(z.object({ name: z.string(), rpcUrl: z.string(), opsUrl: z.string() })),
  accounts: z.array(z.object({ name: z.string(), address: z.string(), keyFile: z.string() })),
  /** Absent if the devnet has no faucet. */
  faucetUrl: z.string().optional(),
  /** With its token. Absent with --no-console. */
  consoleUrl: z.string().optional(),
});

export type RunningDevnet = z.output<typeof RunningDevnetSchema>;

/** A line on the standard input of `timed devnet --faults`. */
export const FaultRequestSchema = z.discriminatedUnion("fault", [
  z.strictObject({
    fault: z.enum(["stop", "freeze", "restart"]),
    nodes: z.array(z.string()).readonly().optional(),
  }),
  z.strictObject({ fault: z.enum(["halt", "loseResponses", "end"]) }),
  z.strictObject({ fault: z.literal("goBackTo"), height: z.int() }),
]);

export type FaultRequest = z.output<typeof FaultRequestSchema>;

/** Each request gets one line on standard output. */
export const FaultResponseSchema = z.object({ error: z.string().optional() });

export type FaultResponse = z.output<typeof FaultResponseSchema>;
