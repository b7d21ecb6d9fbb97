/** A new chain that begins with the state of another one: its source in the spec, and in the status. */
import { z } from "zod";
import { BACKUP_CHOICE } from "./backup-spec.ts";
import { BucketSchema } from "./bucket-spec.ts";
import { hex } from "./external-spec.ts";
import { dateTime, type Rule } from "./schema-parts.ts";

export const CopyOfSchema = z
  .object({
    genesisHash: hex(64).describe("The status.chain.genesisHash of the original"),
    bucket: BucketSchema.describe("Where the original's backups are. The operator only reads it"),
    ...BACKUP_CHOICE,
    lastHash: BACKUP_CHOICE.lastHash.describe("The hash that the last copied block must have"),
  })
  .optional()
  .describe(
    "A backup of another chain. The genesis takes its unspent outputs, in addition to allocations, and its active parameters. No vote or payment of the copy is valid on the original",
  );

export type CopyOf = NonNullable<z.output<typeof CopyOfSchema>>;

interface WithSources {
  readonly chain: {
    readonly genesis: { readonly create: Partial<Record<"copyOf" | "lastState", unknown>> };
  };
}

export const inheritsState = ({ chain: { genesis } }: WithSources): boolean =>
  (genesis.create.copyOf ?? genesis.create.lastState) !== undefined;

const CREATE = "self.genesis.create";

/** Rules over spec.chain. */
export const COPY_RULES: readonly Rule[] = [
  {
    rule: `!has(${CREATE}.copyOf) || self.profile != 'Mainnet'`,
    message: "a copy is for tests: set profile to Testnet or Devnet",
    fieldPath: ".profile",
  },
  {
    rule: `!has(${CREATE}.copyOf) || !(has(${CREATE}.lastState) || has(${CREATE}.externalValidators))`,
    message: "copyOf cannot be combined with lastState or externalValidators",
    fieldPath: ".genesis.create.copyOf",
  },
];

/** A manifest that was derived from the original's must not restore the original. */
export const COPY_IS_ANOTHER_CHAIN: Rule = {
  rule: "!has(self.expectedGenesisHash) || !has(self.chain.genesis.create.copyOf) || self.expectedGenesisHash != self.chain.genesis.create.copyOf.genesisHash",
  message: "a copy has another genesis hash than its original: remove expectedGenesisHash",
  fieldPath: ".expectedGenesisHash",
};

export const CopiedFromSchema = z
  .object({
    genesisHash: z.string().max(64).describe("Genesis hash of that chain"),
    height: z.int().min(0).describe("Height of the block after which the state was taken"),
    blockHash: z.string().max(64).describe("Hash of that block"),
    payoutBlocks: z
      .int()
      .min(0)
      .describe("How many of this chain's first blocks pay out the inherited coins"),
    backupId: z.string().max(128).optional().describe("Id of the backup, if one was read"),
    blockTime: dateTime.optional().describe("Time of that block, if a backup was read"),
  })
  .optional()
  .describe("The chain with whose state this one began, for a copy or a successor");

export type CopiedFrom = NonNullable<z.output<typeof CopiedFromSchema>>;
