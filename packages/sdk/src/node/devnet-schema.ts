// The line that `timed devnet --json` prints on standard output when the devnet runs.

import * as z from "zod";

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
