/** The groups in a network's spec: validator groups (docs/design/rollouts.md#groups) and full node groups. */

import { TIERS, type Tier } from "@timecoin/protocol/types/tiers";
import { z } from "zod";
import { mapByName, type Rule, rules, text } from "./schema-parts.ts";
import { StartFromSchema } from "./storage-spec.ts";
import { FIXED_CLASS, GroupTemplateSchema } from "./template-spec.ts";

/** The prefix of every validator's name, and the only validator group if the spec defines none. */
export const VALIDATOR_GROUP = "val";

export const MAX_FULL_NODES = 50;

/** Group names have no dash, so that "<network>-<group>-<number>" is unambiguous. */
const groupName = (...more: readonly Rule[]) =>
  text(12, /^[a-z][a-z0-9]{0,11}$/, "must be lowercase letters and digits, e.g. rpc", ...more);

/** CEL: whether a group sets its own storage class. */
const hasClass = (group: string) =>
  `(has(${group}.template) && has(${group}.template.storage) && has(${group}.template.storage.className))`;

const KEEPS_CLASS: Rule = {
  rule: `${hasClass("self")} == ${hasClass("oldSelf")}`,
  message: FIXED_CLASS,
};

const SHARED_FIELDS = {
  region: text(
    32,
    /^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$/,
    "must be a label value, e.g. eu-central-1",
  )
    .optional()
    .describe(
      "Keeps the group's pods off nodes whose label topology.kubernetes.io/region names another region",
    ),
  template: GroupTemplateSchema.optional().describe(
    "Overrides for this group. Each section that is set replaces that whole section of spec.template, except that storage and settings are merged",
  ),
};

const ValidatorGroupSchema = z
  .object({
    name: groupName().describe(
      `Name of the group. Validators that existed before the network had groups are in "${VALIDATOR_GROUP}"`,
    ),
    weight: z
      .int()
      .min(0)
      .max(1_000)
      .default(1)
      .describe(
        "The group's share of validators.replicas. With 0, all its validators leave, on a Mainnet once each has the state Leave",
      ),
    tier: z
      .enum(TIERS)
      .default("Bronze")
      .describe("Its validators lock 1, 10 or 100 bonds, and earn in that ratio. Each has one vote")
      .meta(
        rules({
          rule: "self == oldSelf",
          message: "tier is immutable; add a group with the other tier, and give this one weight 0",
        }),
      ),
    ...SHARED_FIELDS,
  })
  .meta(
    rules(KEEPS_CLASS, {
      rule: `self.name != '${VALIDATOR_GROUP}' || (self.tier == 'Bronze' && !${hasClass("self")})`,
      message: `group ${VALIDATOR_GROUP} is Bronze and has the class of spec.template; add another group for another tier or class`,
    }),
  );

export const ValidatorGroupsSchema = z
  .array(ValidatorGroupSchema)
  .max(16)
  .optional()
  .describe(
    "Groups among which the validators are divided by weight. A validator never moves between groups: after a change, some join and others leave",
  )
  .meta({
    ...mapByName,
    ...rules({
      rule: "self.size() == 0 || self.exists(group, group.weight > 0)",
      message: "at least one group must have a weight above 0",
    }),
  });

export const FullNodeGroupSchema = z
  .object({
    name: groupName({
      rule: `self != '${VALIDATOR_GROUP}'`,
      message: `the name must not be "${VALIDATOR_GROUP}", which is the group of the validators`,
    }).describe("Name of the group. Its members are NAME-0, NAME-1 and so on"),
    replicas: z
      .int()
      .min(0)
      .max(MAX_FULL_NODES)
      .optional()
      .describe(
        "Number of full nodes. They follow the chain and serve RPC, but do not vote. If unset, the TimeCoinGroup NETWORK-NAME holds the number, for `kubectl scale` or an autoscaler",
      ),
    ...SHARED_FIELDS,
    archive: z
      .boolean()
      .optional()
      .describe("The group syncs and keeps every block, whatever retention spec.template has"),
    startFrom: StartFromSchema.describe(
      "Where a new member of the group starts syncing. Snapshot takes the latest state from its peers, without old blocks. Defaults to Snapshot if the group prunes, or if consortium.trustedBlock is set and it is no archive, and otherwise to Genesis",
    ),
  })
  .meta(rules(KEEPS_CLASS));

export const GROUP_NAMES_DIFFER: Required<Rule> = {
  rule: "!has(self.spec.validators.groups) || self.spec.validators.groups.all(v, self.spec.fullNodes.all(f, f.name != v.name))",
  message: "a group of validators must not have the name of a group of full nodes",
  fieldPath: ".spec.validators.groups",
};

type WithGroups = { readonly groups?: z.output<typeof ValidatorGroupsSchema> };

export const tierOfGroup = ({ groups }: WithGroups, group: string): Tier =>
  groups?.find(({ name }) => name === group)?.tier ?? "Bronze";

export const regionOfGroup = (
  { groups }: WithGroups,
  group: string | undefined,
): string | undefined => groups?.find(({ name }) => name === group)?.region;
