/**
 * The rules that a network's chain should follow, and those that it does (docs/design/ledger.md#rule-changes). They are
 * not part of spec.chain, which is immutable.
 */
import { MEMBER_VOTES_RULES } from "@timecoin/protocol/types/member-votes";
import { CHANGEABLE_PARAMETERS, type ParameterName } from "@timecoin/protocol/types/rules";
import { z } from "zod";
import { hex } from "./external-spec.ts";
import { atomic, rules, text } from "./schema-parts.ts";

const upToOneTime = text(
  10,
  /^(0(\.[0-9]{1,8})?|1(\.0{1,8})?)$/,
  'must be an amount of up to 1 TIME with at most 8 digits after the point, e.g. "0.00001"',
);

const bounded = (name: ParameterName) =>
  z.int().min(Number(CHANGEABLE_PARAMETERS[name].min)).max(Number(CHANGEABLE_PARAMETERS[name].max));

const SILENT = CHANGEABLE_PARAMETERS.maxSilentBlocks;
const SILENT_BOUNDS = `must be 0, or at least ${SILENT.min}`;

const ParametersSchema = z.object({
  minFee: upToOneTime.optional().describe("Lowest fee of a transaction, in TIME"),
  dust: upToOneTime.optional().describe("Lowest amount of an output, in TIME"),
  slotReward: text(
    16,
    /^((0|[1-9][0-9]{0,5})(\.[0-9]{1,8})?|1000000(\.0{1,8})?)$/,
    'must be an amount of up to 1000000 TIME with at most 8 digits after the point, e.g. "100"',
  )
    .optional()
    .describe("New coins for the validators in each reward slot, in TIME"),
  minValidators: bounded("minValidators")
    .optional()
    .describe("No validator may leave unless this many remain"),
  setChangesPerEpoch: bounded("setChangesPerEpoch")
    .optional()
    .describe("Joins and exits that may happen in 60 blocks"),
  maxSilentBlocks: z
    .int()
    .min(0)
    .max(Number(SILENT.max))
    .refine((blocks) => blocks === 0 || blocks >= SILENT.min, SILENT_BOUNDS)
    .optional()
    .describe("A validator that signs none of this many blocks is removed. 0 removes none")
    .meta(rules({ rule: `self == 0 || self >= ${SILENT.min}`, message: SILENT_BOUNDS })),
  maxBlockBytes: bounded("maxBlockBytes")
    .optional()
    .describe("Total size of the transactions in a block"),
} satisfies Record<ParameterName, unknown>);

const NOT_BY_VOTE = "!has(self.admitByVote) || !self.admitByVote";
const VOTE_OR_KEY = "a chain with admitByVote has no admissionKey: remove one of them";
const VOTE_VERSION = `admitByVote needs version ${MEMBER_VOTES_RULES} or later`;

export const RulesSpecSchema = z
  .object({
    version: z.int().min(1).max(65_534).describe("Version of the rules. It can only rise"),
    parameters: ParametersSchema.optional().describe(
      "Values of the chain's parameters. One that is not named keeps its value",
    ),
    admissionKey: hex(64)
      .optional()
      .describe(
        "Public key that must sign the keys of each new validator. 64 zeros let anyone join who locks a bond",
      ),
    admitByVote: z
      .boolean()
      .optional()
      .describe(
        "If true, a new validator needs the approval of more than two thirds of the validators, and no key admits. It needs version 3 or later. Otherwise the chain keeps its way of admission, unless admissionKey is set",
      ),
    activationHeight: z
      .int()
      .min(0)
      .optional()
      .describe("First block under these rules. If unset or 0, two blocks after the vote"),
  })
  .refine((spec) => spec.admitByVote !== true || spec.admissionKey === undefined, VOTE_OR_KEY)
  .refine((spec) => spec.admitByVote !== true || spec.version >= MEMBER_VOTES_RULES, VOTE_VERSION)
  .meta(
    rules(
      { rule: `${NOT_BY_VOTE} || !has(self.admissionKey)`, message: VOTE_OR_KEY },
      { rule: `${NOT_BY_VOTE} || self.version >= ${MEMBER_VOTES_RULES}`, message: VOTE_VERSION },
    ),
  )
  .optional()
  .describe(
    "The rules that the chain should follow. A new genesis begins with them, but a copy takes only a version above its original's, and votes on the rest. On a running chain the operator approves them with its validators, and the treasury pays. If unset, a new chain gets the newest version that its images have, and no vote starts",
  );

export type RulesSpec = NonNullable<z.output<typeof RulesSpecSchema>>;

export const MAX_RULES_HISTORY = 64;
export const MAX_KNOWN_IMAGES = 8;

const whole = (what: string) => z.int().min(0).describe(what);
const changeId = z.string().max(64);

const amount = (what: string) => z.string().max(24).describe(`${what}, in TIME`);

/** Without the bounds of a vote, which a genesis need not meet. */
const ShownParametersSchema = z
  .object({
    minFee: amount("Lowest fee of a transaction"),
    dust: amount("Lowest amount of an output"),
    slotReward: amount("New coins for the validators in each reward slot"),
    minValidators: whole("No validator may leave unless this many remain"),
    setChangesPerEpoch: whole("Joins and exits that may happen in 60 blocks"),
    maxSilentBlocks: whole(
      "A validator that signs none of this many blocks is removed; 0 if none is",
    ),
    maxBlockBytes: whole("Total size of the transactions in a block"),
  } satisfies Record<ParameterName, unknown>)
  .partial();

export type ShownParameters = z.output<typeof ShownParametersSchema>;

export const RulesStatusSchema = z.object({
  version: whole("Version of the rules of the next block"),
  since: whole("First block under these rules; 0 if they are those of the genesis"),
  hasVotes: z.boolean().describe("Whether images without rule changes can no longer run the chain"),
  parameters: ShownParametersSchema.optional().describe(
    "The values that apply to the next block, whatever spec.rules names",
  ),
  admissionKey: z
    .string()
    .max(64)
    .optional()
    .describe(
      "Public key that must sign the keys of a new validator. Absent if anyone may join, and with admitsByVote",
    ),
  admitsByVote: z.boolean().optional().describe("True if a quorum admits each new validator"),
  scheduled: z
    .object({
      version: whole("Its version"),
      height: whole("Its activation height"),
      parameters: ShownParametersSchema.optional().describe("The values that it sets"),
    })
    .optional()
    .describe("A change that a quorum has approved"),
  proposal: z
    .object({
      id: changeId.describe("What external validators pass to `time-cli governance approve`"),
      approvals: whole("Voting power that approves it"),
      missing: whole("Voting power that must still approve it"),
      after: whole(
        "Only with spec.consortium: activation height of the last change that was decided before its first approval. A later one has outvoted it",
      ).optional(),
    })
    .optional()
    .describe("The change that spec.rules asks for, until it is scheduled"),
  waiting: z.string().max(2048).optional().describe("Why the chain does not follow spec.rules yet"),
  reached: changeId
    .optional()
    .describe(
      "Id of the last spec.rules that took effect. The operator does not vote on them again",
    ),
  history: z
    .array(changeId)
    .max(MAX_RULES_HISTORY)
    .optional()
    .describe(
      "Only on a Mainnet: ids of the spec.rules that have taken effect, the newest last. Such rules need a new activationHeight to change the admission again, or to remove silent validators sooner",
    )
    .meta(atomic),
  images: z
    .array(
      z.object({
        image: z.string().max(512).describe("An image that a member or a check has run"),
        newest: whole("Newest version that it can execute; 0 if it has no rule changes"),
      }),
    )
    .max(MAX_KNOWN_IMAGES)
    .optional()
    .describe("What the latest images support. No member returns to one that cannot run the chain")
    .meta(atomic),
});

export type RulesStatus = z.output<typeof RulesStatusSchema>;
