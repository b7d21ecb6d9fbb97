/** What the status reports of the parties of a chain, and of their turns (docs/design/parties.md#turns). */
import { z } from "zod";
import { atomic, dateTime } from "./schema-parts.ts";

export const MAX_PARTIES = 64;
export const MAX_PROPOSALS = 8;

const count = (what: string) => z.int().min(0).describe(what);

const PartySchema = z.object({
  name: z
    .string()
    .max(64)
    .describe("Its name. For validators that spec.consortium does not list, their owner's address"),
  kind: z
    .enum(["Own", "Partner", "Unlisted"])
    .describe("Whether it is this network, one of spec.consortium.partners, or neither"),
  validators: count("Its validators that vote"),
  nodeIds: z.array(z.string().max(40)).max(256).optional().describe("Their node ids").meta(atomic),
  signing: count("Of these, the ones that sign"),
  approvals: count("Of these, the ones that approve status.rules.proposal").optional(),
});

export type PartyStatus = z.output<typeof PartySchema>;

const ProposalSchema = z.object({
  id: z.string().max(64).describe("What `time-cli governance approve` takes"),
  change: z.string().max(512).describe("What spec.rules must name to approve it"),
  missing: count("Voting power that must still approve it"),
  missingFrom: z
    .array(z.string().max(64))
    .max(MAX_PARTIES)
    .describe("The parties with a validator that does not approve it")
    .meta(atomic),
});

export const ConsortiumStatusSchema = z
  .object({
    parties: z
      .array(PartySchema)
      .max(MAX_PARTIES)
      .describe("The parties that have validators, and all partners")
      .meta(atomic),
    proposals: z
      .array(ProposalSchema)
      .max(MAX_PROPOSALS)
      .optional()
      .describe("The open proposals for a change of the rules, those with the most approvals first")
      .meta(atomic),
    turn: z
      .object({
        party: z.string().max(64).describe("The party whose turn it is"),
        endsAt: dateTime.describe("When that turn ends"),
        ownAt: dateTime
          .optional()
          .describe(
            "From when this party may stop a validator. In the past while it may, and absent if it has no validator",
          ),
      })
      .optional()
      .describe("Who may stop a validator. Absent while no blocks are decided"),
  })
  .optional()
  .describe("The parties of the chain, if spec.consortium is set and the validators are known");

export type ConsortiumStatus = NonNullable<z.output<typeof ConsortiumStatusSchema>>;
