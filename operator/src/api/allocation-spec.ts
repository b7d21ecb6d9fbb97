/** The coins that a spec puts into a genesis. */
import { z } from "zod";
import { text } from "./schema-parts.ts";

export const addressText = () =>
  text(
    38,
    /^TIME[01][1-9A-HJ-NP-Za-km-z]{33}$/,
    "must be an address of 38 characters that starts with TIME0 or TIME1, as time-cli shows it",
  );

export const AllocationSchema = z.object({
  address: addressText().describe(
    "Address that owns the coins: TIME0... on Testnet and Devnet, TIME1... on Mainnet",
  ),
  amount: text(
    21,
    /^(0|[1-9][0-9]{0,11})(\.[0-9]{1,8})?$/,
    'must be an amount in TIME with at most 8 digits after the point, e.g. "1000.5"',
  ).describe("Amount in TIME, a decimal with at most 8 digits after the point"),
  coins: z
    .int()
    .min(1)
    .max(24)
    .optional()
    .describe(
      "Number of coins to split the amount into, each half the size of the previous one. A wallet with several coins can make payments in parallel. Under rules version 1 they also cost less, because a fee is a share of the coins spent. Defaults to 1",
    ),
});

export type Allocation = z.output<typeof AllocationSchema>;
