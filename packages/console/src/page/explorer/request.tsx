// A vote or a validator request, which a transaction carries in place of a payment.

import type { Methods } from "@timecoin/sdk";
import type { JSX } from "preact";
import { coins } from "../format.ts";
import { Copyable } from "../parts/copy.tsx";
import { Link } from "../parts/link.tsx";
import { Facts, Panel } from "../parts/panel.tsx";
import { AddressLink, BlockLink, type InNetwork } from "./references.tsx";
import { activationOf, NewRules } from "./rules.tsx";

type Request = NonNullable<Methods["gettransaction"]["result"]["request"]>;
type Props = InNetwork & { readonly request: Request };

type Words = readonly [name: string, preposition: string, meaning: string];

const KINDS: Readonly<Record<string, Words>> = {
  approve: ["Vote", "by", "The validator approves a change of the rules."],
  register: ["Registration", "of", "It locks the bond of a new validator."],
  ready: ["Ready request", "by", "The registered validator asks to start voting."],
  exit: ["Exit request", "by", "The validator asks to leave."],
  rotate: ["Key rotation", "by", "The validator replaces its key."],
  report: ["Report", "against", "It shows that the validator signed a false header."],
} satisfies Record<Request["kind"], Words>;

/** A newer node may know further kinds. */
const wordsOf = ({ kind }: Request): Words =>
  KINDS[kind] ?? ["Validator request", "by", `Its kind is ${kind}.`];

/** After a rotation, the member has the new key. */
const validatorOf = ({ open, request: { publicKey, newKey } }: Props): string =>
  open.view.members.find((member) => newKey !== undefined && member.publicKey === newKey)?.name ??
  open.nameOf(publicKey);

/** One line for a table. */
export function RequestLabel(props: Props): JSX.Element {
  const [name, preposition] = wordsOf(props.request);
  return (
    <span>
      <span class="tag">{name}</span> <span class="soft">{preposition}</span>{" "}
      <span class="whole">{validatorOf(props)}</span>
    </span>
  );
}

export function RequestPanel(props: Props): JSX.Element {
  const { open, request } = props;
  const { publicKey, nodeId, tier, bond, owner, newKey, change, height } = request;
  const [name, , meaning] = wordsOf(request);
  return (
    <Panel title={name} aside={meaning}>
      <Facts
        rows={[
          [
            "Validator",
            <Link to={open.to("explorer", "validators", publicKey)}>{validatorOf(props)}</Link>,
          ],
          ["Validator key", <Copyable name="validator key" text={publicKey} isWhole />],
          ["New key", newKey && <Copyable name="new key" text={newKey} isWhole />],
          ["Node id", nodeId && <Copyable name="node id" text={nodeId} isWhole />],
          ["Tier", tier],
          ["Bond", bond && coins(bond.amount)],
          ["Owner", owner && <AddressLink open={open} address={owner} isWhole />],
          ["Proposal id", change && <Copyable name="proposal id" text={change.id} isWhole />],
          ["New rules", change && <NewRules change={change} />],
          ["Takes effect", change && activationOf(change)],
          [
            "Height of the header",
            height !== undefined && <BlockLink open={open} height={height} />,
          ],
        ]}
      />
    </Panel>
  );
}
