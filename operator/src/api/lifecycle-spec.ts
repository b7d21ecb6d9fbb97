/**
 * The fields of a network's spec that stop a member, the network, or its reconciliation
 * (docs/design/rollouts.md#lifecycle).
 */
import { z } from "zod";
import { duration, mapByName, type Rule, text } from "./schema-parts.ts";
import { ListedResourcesSchema } from "./template-spec.ts";

export const LIFECYCLE_FIELDS = {
  suspend: z
    .boolean()
    .default(false)
    .describe("Stop all members at once, which halts the chain. Keys and data are kept"),
  paused: z
    .boolean()
    .default(false)
    .describe(
      "The operator makes no changes to this network, but keeps reporting its status. Only a change of template.storage.deletionPolicy still takes effect, and a party of a consortium keeps its disruption budget closed",
    ),
  ttl: duration("1m", "8760h")
    .optional()
    .describe(
      "The operator deletes the network this long after its creation. Keys and claims follow their deletion policies",
    ),
};

export const NO_TTL_ON_MAINNET: Required<Rule> = {
  rule: "!has(self.spec.ttl) || self.spec.chain.profile != 'Mainnet'",
  message: "a Mainnet must not have a ttl",
  fieldPath: ".spec.ttl",
};

/**
 * A recreated pod, for example after a suspension, is fenced without the arbiter's check, so the spec itself must leave
 * a quorum. Zero replicas has its own error.
 */
export const FENCES_LEAVE_A_QUORUM: Required<Rule> = {
  rule: "self.spec.validators.replicas < 1 || 3 * self.spec.validators.members.filter(m, m.state == 'Stop').size() < self.spec.validators.replicas",
  message:
    "fewer than a third of the validators may be fenced; lift another fence first, or use spec.suspend to stop all",
  fieldPath: ".spec.validators.members",
};

export const ONE_IMAGE_AT_A_HEIGHT: Required<Rule> = {
  rule: "!has(self.spec.upgrade.atHeight) || self.spec.validators.members.all(m, !has(m.image))",
  message:
    "in an upgrade at a height all members must change the image together; remove upgrade.atHeight, or the images of individual members",
  fieldPath: ".spec.validators.members",
};

export const MemberStatesSchema = z
  .array(
    z.object({
      name: text(
        16,
        /^val-(0|[1-9][0-9]*)$/,
        "must be the name of a validator, e.g. val-2",
      ).describe("Name of the validator"),
      state: z
        .enum(["Run", "Stop", "Leave"])
        .default("Run")
        .describe(
          "Stop fences the validator once the chain can spare it; it keeps its key, data and vote. Leave removes it from the chain permanently, and keeps an existing fence. Another validator joins instead, unless replicas is lowered",
        ),
      keyLost: z
        .boolean()
        .optional()
        .describe(
          "Declares that no copy of this validator's key is left, or that a thief has replaced the key. The operator has the chain remove this validator permanently, and replaces it. It has no effect while the key exists, and is void once the validator signs with that key",
        ),
      image: text(
        512,
        /^[a-zA-Z0-9][a-zA-Z0-9._:/-]*:[A-Za-z0-9_][A-Za-z0-9._-]*(@sha256:[0-9a-f]{64})?$/,
        "must be an image with its tag, e.g. registry.example/timed:1.4.1",
      )
        .optional()
        .describe(
          "Overrides spec.image for this validator. The image is checked before the validator stops. Upgrades skip this validator",
        ),
      resources: ListedResourcesSchema.optional().describe(
        "Overrides the group's CPU and memory for this validator",
      ),
    }),
  )
  .max(100)
  // zod omits a `default` from the CRD if the schema contains a quantity.
  .prefault([])
  .describe("Overrides for individual validators")
  .meta(mapByName);

export const isFenced = (
  {
    validators,
  }: { readonly validators: { readonly members: z.output<typeof MemberStatesSchema> } },
  member: { readonly name: string },
): boolean =>
  validators.members.some(({ name, state }) => name === member.name && state === "Stop");

export const isDeclaredLost: typeof isFenced = ({ validators }, member) =>
  validators.members.some(({ name, keyLost }) => name === member.name && keyLost === true);
