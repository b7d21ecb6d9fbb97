/**
 * The fields of a network that is one party of a chain, beside others with their own operators
 * (docs/design/parties.md).
 */
import { z } from "zod";
import { atomic, mapByName, rules, text } from "./schema-parts.ts";

export const MAX_PARTNERS = 32;

const partyName = text(
  24,
  /^[a-z]([a-z0-9-]*[a-z0-9])?$/,
  "must be lowercase letters, digits and dashes, e.g. north-bank",
);

export const trustedBlockText = () =>
  text(
    80,
    /^[1-9][0-9]{0,14}:[0-9a-f]{64}$/,
    "must be HEIGHT:HASH, with a hash of 64 lowercase hex digits",
  );

export const PartnerSchema = z.object({
  name: partyName.describe("Name of the party"),
  nodes: z
    .array(
      text(
        300,
        /^[0-9a-f]{40}(@([a-z0-9][a-z0-9.-]*|\[[0-9a-f:]+\]):[1-9][0-9]{0,4})?$/,
        "must be NODEID@HOST:PORT or NODEID, with a node id of 40 hex digits",
      ),
    )
    .max(100)
    .describe(
      "Its nodes, each as NODEID@HOST:PORT, or as NODEID if it cannot be dialed. The validators among them count as this party's",
    )
    .meta(atomic),
});

export const ConsortiumSchema = z
  .object({
    party: partyName.describe("Name of the party that runs this network"),
    partners: z
      .array(PartnerSchema)
      .max(MAX_PARTNERS)
      .optional()
      .describe("The other parties. A change restarts no member")
      .meta(mapByName),
    trustedBlock: trustedBlockText()
      .optional()
      .describe(
        "HEIGHT:HASH of a recent block, from the invitation of a party that joins later. Members without blocks then start from a snapshot, except archives and those with startFrom Genesis. A newer status.chain.trustedBlock takes its place",
      ),
    leaving: z
      .boolean()
      .optional()
      .describe(
        "All validators of this party exit, one at a time, whatever validators.replicas says. Their keys never vote again. status.doing is Left once the network can be deleted",
      ),
  })
  .meta(
    rules({
      rule: "!has(self.partners) || self.partners.all(each, each.name != self.party)",
      message: "partners must not list this network's own party",
      fieldPath: ".partners",
    }),
  )
  .optional()
  .describe(
    "Set if other parties run validators of this chain. Validators then stop only in their party's turn. Setting or removing it restarts the members, whose image must have the config key p2p.peersFile",
  );

export type Consortium = NonNullable<z.output<typeof ConsortiumSchema>>;

/** The node id in an entry of a partner's `nodes`. */
export const nodeIdIn = (node: string): string => node.slice(0, 40);
