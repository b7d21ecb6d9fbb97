/** The admissions and removals that a network approves, and those that are open (docs/design/rollouts.md#votes-on-members). */
import { z } from "zod";
import { MAX_PARTIES } from "./consortium-status.ts";
import { hex } from "./external-spec.ts";
import { atomic } from "./schema-parts.ts";

/** The bound of each list in spec.votes. */
export const MAX_VOTE_ENTRIES = 128;
/** The bound of status.votes. */
export const MAX_VOTES = 64;

const label = z.string().min(1).max(64).optional().describe("A label for people, e.g. val-0.east");

export const VotesSpecSchema = z
  .object({
    admit: z
      .array(
        z.object({
          name: label,
          publicKey: hex(64).describe("Its public validator key"),
          nodeKey: hex(64).describe("Its public node key"),
        }),
      )
      .max(MAX_VOTE_ENTRIES)
      .optional()
      .describe("Candidates that may join, if the chain admits by vote")
      .meta(atomic),
    remove: z
      .array(z.object({ name: label, nodeId: hex(40).describe("The id of its node") }))
      .max(MAX_VOTE_ENTRIES)
      .optional()
      .describe("Validators that should lose their vote, also against their will")
      .meta(atomic),
  })
  .optional()
  .describe(
    "What this network's validators approve, from rules version 3 on. The treasury pays. The operator also approves its own new validators, and revokes every other approval. An entry that is done may stay",
  );

export type VotesSpec = NonNullable<z.output<typeof VotesSpecSchema>>;

const count = (what: string) => z.int().min(0).describe(what);
const name = z.string().max(64);

const VoteStatusSchema = z.object({
  kind: z.enum(["Admit", "Remove"]).describe("Whether the validator would join or leave"),
  name: name.optional().describe("Its name in this network, or its label in spec.votes"),
  party: name.optional().describe("Its party, as in status.consortium.parties"),
  nodeId: z.string().max(40).describe("The id of its node"),
  publicKey: z.string().max(64).optional().describe("For Admit: its public validator key"),
  nodeKey: z.string().max(64).optional().describe("Its public node key"),
  isWanted: z.boolean().describe("Whether this network is in favor"),
  approvals: count("Validators that approve it"),
  missing: count("Approvals that it still needs"),
  missingFrom: z
    .array(name)
    .max(MAX_PARTIES)
    .describe("The parties with a validator that does not approve it. Empty once it has a quorum")
    .meta(atomic),
  shares: z
    .array(
      z.object({
        party: name.describe("Name of the party"),
        validators: count("Its validators"),
        percent: count("Its share of the votes, rounded"),
      }),
    )
    .max(MAX_PARTIES)
    .optional()
    .describe("With spec.consortium: the parties after this change alone")
    .meta(atomic),
  waiting: z
    .string()
    .max(1024)
    .optional()
    .describe("What it waits for, other than the missing approvals"),
});

export type VoteStatus = z.output<typeof VoteStatusSchema>;

export const VotesStatusSchema = z
  .array(VoteStatusSchema)
  .max(MAX_VOTES)
  .optional()
  .describe("The open admissions and removals, also those that only other parties approve")
  .meta(atomic);

export const VotedOutSchema = z
  .array(
    z.object({
      name: z.string().max(32).describe("Name of the member"),
      nodeId: z.string().max(40).describe("The id of its node"),
    }),
  )
  .max(256)
  .optional()
  .describe("The members that a vote has removed. The operator keeps them, and adds no replacement")
  .meta(atomic);
