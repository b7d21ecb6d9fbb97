// What a chain that has ended leaves to its successor, as `timed chain last-state` prints it and the operator reads it
// (docs/design/backups.md#successors). A last state follows from its block alone, so all nodes with that block derive
// the same one.

import * as z from "zod";
import { GenesisFileSchema } from "./genesis-file.ts";

const hash = z.string().regex(/^[0-9a-f]{64}$/);
const satoshi = z.string().regex(/^\d{1,20}$/);

export const LastStateSchema = z.object({
  genesisHash: hash,
  height: z.int().min(1),
  blockHash: hash,
  /** The parameters that a vote may change, with the values of the next block. */
  parameters: z.object({
    minFee: satoshi,
    dust: satoshi,
    slotReward: satoshi,
    minValidators: z.int(),
    setChangesPerEpoch: z.int(),
    maxSilentBlocks: z.int(),
    maxBlockBytes: z.int(),
  }),
  /** Present only if a vote has set it, or the chain admits by vote. Null if a vote has removed the key. */
  admissionKey: hash.nullable().optional(),
  /** One for each owner, ascending by address. They sum to all coins: outputs, bonds and the fee pot. */
  allocations: GenesisFileSchema.shape.allocations,
});

export type LastState = z.output<typeof LastStateSchema>;

/** The command's output. `ancestors` are the hashes of the blocks before the last one, the newest first. */
export const LastStateOutputSchema = z.object({ state: LastStateSchema, ancestors: z.array(hash) });

export type LastStateOutput = z.output<typeof LastStateOutputSchema>;

/** The command's report, which fits into the termination message of a pod. */
export const LastBlockReportSchema = z.object({
  /** 0 if the node has no block. */
  height: z.int().min(0),
  blockHash: hash,
  /** Certificates link the genesis validators to this block. */
  isProven: z.boolean(),
  /** Counted up to one more than a genesis holds. */
  owners: z.int().min(0),
});

export type LastBlockReport = z.output<typeof LastBlockReportSchema>;
