// The JSON form of a chain's rules, as `getrules` returns it, and its conversion to and from what validators sign.

import { ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { changeIdOf } from "@timecoin/protocol/crypto/ids";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import type { MemberChange } from "@timecoin/protocol/types/member-votes";
import {
  CLOSED_ADMISSION_KEY,
  PARAMETER_NAMES,
  type ParameterName,
  type RuleChange,
} from "@timecoin/protocol/types/rules";
import * as z from "zod";

const hash = (what: string) =>
  z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .describe(what);
const whole = (what: string) => z.int().min(0).describe(what);
const value = (what: string) =>
  z
    .string()
    .regex(/^\d{1,20}$/)
    .describe(what);

const Parameters = z.object({
  minFee: value("Satoshi"),
  dust: value("Satoshi"),
  slotReward: value("Satoshi"),
  minValidators: value("Validators"),
  setChangesPerEpoch: value("Joins and exits"),
  maxSilentBlocks: value("Blocks; 0 if silent validators stay"),
  maxBlockBytes: value("Bytes"),
} satisfies Record<ParameterName, unknown>);

const Change = z.object({
  id: hash("Hash of the change"),
  version: whole("Version of the rules"),
  activationHeight: whole("Their first block; 0 for two blocks after the deciding approval"),
  parameters: Parameters.partial().describe("The new values"),
  admissionKey: hash("The new admission key; zeros remove it").optional(),
});
export type ChangeView = z.infer<typeof Change>;

const Approvals = z.array(
  z.object({
    publicKey: hash("Validator key"),
    expiresAtMs: whole("Block time at which the approval ends").max(8.64e15),
  }),
);

export const MemberChangeViewSchema = z.object({
  kind: z
    .enum(["admit", "remove"])
    .describe("Whether it admits a candidate or removes a validator"),
  nodeKey: hash("Node key of the candidate, or of the validator to remove"),
  nodeId: z
    .string()
    .regex(/^[0-9a-f]{40}$/)
    .describe("The id of that node"),
  publicKey: hash("admit: validator key of the candidate").optional(),
});
export type MemberChangeView = z.infer<typeof MemberChangeViewSchema>;

const MemberProposal = MemberChangeViewSchema.extend({
  power: whole("Voting power that approves it"),
  approvals: Approvals.describe("The validators that approve it"),
  delayedBy: z.string().optional().describe("remove: why it waits although a quorum approves"),
});
export type MemberProposalView = z.infer<typeof MemberProposal>;

export const RulesSchema = z.object({
  height: whole("Height of the newest block"),
  active: z
    .object({
      version: whole("Version of the rules"),
      since: whole("Their first block; 0 if they are those of the genesis"),
      parameters: Parameters.describe("The parameters that a vote can change"),
      admissionKey: hash(
        "Absent if anyone who locks the bond may join; all f if nobody may",
      ).optional(),
      admitsByVote: z
        .boolean()
        .optional()
        .describe("True if a quorum admits validators. Nobody holds admissionKey then"),
    })
    .describe("The rules of the next block"),
  scheduled: Change.optional().describe("A change that a quorum has approved"),
  proposals: z
    .array(
      Change.extend({
        power: whole("Voting power that approves it"),
        approvals: Approvals.describe("The validators that approve it"),
      }),
    )
    .describe("The changes that validators approve"),
  memberProposals: z
    .array(MemberProposal)
    .optional()
    .describe("From rules version 3 on: the admissions and removals that validators approve"),
  quorum: whole("Voting power that schedules a change, or that admits or removes a validator"),
  newestVersion: whole("Newest version that this node can execute"),
  advice: z
    .string()
    .optional()
    .describe("Set while the chain should vote for newer rules: why, and how"),
  missingSupport: whole(
    "Always 0. A node of 0.3.0 counts the validators that keep it from accepting the chain's first vote on the rules",
  ),
  missingValidators: z
    .array(
      z.object({
        publicKey: hash("Validator key"),
        connected: z.boolean().describe("True if its release is the cause"),
      }),
    )
    .optional()
    .describe("Those validators"),
});
export type Rules = z.infer<typeof RulesSchema>;

/** The values that `values` has, by name. */
function mapValues<From, To>(
  values: Readonly<Partial<Record<ParameterName, From | undefined>>>,
  convert: (value: From) => To,
): Partial<Record<ParameterName, To>> {
  const result: Partial<Record<ParameterName, To>> = {};
  for (const name of PARAMETER_NAMES) {
    const found = values[name];
    if (found !== undefined) result[name] = convert(found);
  }
  return result;
}

export const changeView = (change: RuleChange): ChangeView => ({
  id: toHex(changeIdOf(change)),
  version: change.version,
  activationHeight: change.activationHeight,
  parameters: mapValues(change.parameters, String),
  ...(change.admissionKey && { admissionKey: toHex(change.admissionKey) }),
});

/** The change that a node describes. Its id is the node's claim: compare it with changeIdOf. */
export const changeOf = (view: Omit<ChangeView, "id">): RuleChange => ({
  version: view.version,
  activationHeight: view.activationHeight,
  parameters: mapValues(view.parameters, BigInt),
  ...(view.admissionKey === undefined ? {} : { admissionKey: fromHex(view.admissionKey, 32) }),
});

export const memberChangeView = (change: MemberChange): MemberChangeView => ({
  kind: change.kind,
  nodeKey: toHex(change.nodeKey),
  nodeId: nodeIdOf(change.nodeKey),
  ...(change.kind === "admit" && { publicKey: toHex(change.publicKey) }),
});

/** Whether an admission key, as hex, is the one that can sign nothing. */
export const isAdmissionClosed = (key: string | undefined): boolean =>
  key === toHex(CLOSED_ADMISSION_KEY);

export const CLOSED_ADMISSION =
  "no validator can join until a vote names an admission key, or none";

/** As `admissionKey` of a change, it opens the network to anyone who locks the bond. */
export const NO_ADMISSION_KEY = toHex(ZERO_HASH);
