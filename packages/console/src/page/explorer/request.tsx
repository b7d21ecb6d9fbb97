// A vote or a validator request, which a transaction carries in place of a payment.

import type { Methods } from "@timecoin/sdk";
import type { JSX } from "preact";
import { coins } from "../format.ts";
import { Copyable } from "../parts/copy.tsx";
import { Link } from "../parts/link.tsx";
import { Facts, Panel } from "../parts/panel.tsx";
import { AddressLink, BlockLink, type InNetwork } from "./links.tsx";
import { activationOf, NewRules } from "./rules.tsx";

type Request = NonNullable<Methods["gettransaction"]["result"]["request"]>;
type MemberChange = NonNullable<Request["memberChange"]>;
type Props = InNetwork & { readonly request: Request };

type Words = readonly [name: string, preposition: string, meaning: string];

const KINDS: Readonly<Record<string, Words>> = {
  approve: ["Vote", "by", "The validator approves a change of the rules."],
  register: ["Registration", "of", "It locks the bond of a new validator."],
  ready: ["Ready request", "by", "The registered validator asks to start voting."],
  exit: ["Exit request", "by", "The validator asks to leave."],
  rotate: ["Key rotation", "by", "The validator replaces its key."],
  report: ["Report", "against", "It shows that the validator signed a false header."],
  withdraw: ["Withdrawal", "of", "The owner of the bond takes the validator out of the set."],
} satisfies Record<Exclude<Request["kind"], "memberVote">, Words>;

function memberVoteWords({ kind }: MemberChange, approves = true): Words {
  const change = kind === "admit" ? "an admission" : "a removal";
  return approves
    ? [`Vote to ${kind}`, "by", `The validator approves ${change}.`]
    : [`Revoked vote to ${kind}`, "by", `The validator no longer approves ${change}.`];
}

/** A newer node may know further kinds. */
const wordsOf = ({ kind, memberChange, approves }: Request): Words =>
  memberChange
    ? memberVoteWords(memberChange, approves)
    : (KINDS[kind] ?? ["Validator request", "by", `Its kind is ${kind}.`]);

/** A withdrawal names its validator by the node. After a rotation, the member has the new key. */
function validatorOf({ open, request: { kind, publicKey, nodeId = "", newKey } }: Props): string {
  if (kind === "withdraw") return open.parties.nameOfNode(nodeId);
  const rotated = newKey && open.view.members.find((member) => member.publicKey === newKey);
  return rotated ? rotated.name : open.nameOf(publicKey);
}

function rowsOf(open: Props["open"], { kind, nodeId, nodeKey, publicKey }: MemberChange) {
  const whose = kind === "admit" ? "Candidate's" : "Its";
  return [
    [kind === "admit" ? "Candidate" : "To be removed", open.parties.nameOfNode(nodeId)],
    [`${whose} node id`, <Copyable name="node id" text={nodeId} isWhole />],
    [`${whose} node key`, <Copyable name="node key" text={nodeKey} isWhole />],
    [`${whose} key`, publicKey && <Copyable name="candidate's key" text={publicKey} isWhole />],
  ] as const;
}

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
  const { publicKey, nodeId, tier, bond, owner, newKey, change, height, memberChange } = request;
  const isWithdrawal = request.kind === "withdraw";
  const signer = isWithdrawal ? "Owner's key" : "Validator key";
  const validators = open.to("explorer", "validators", ...(isWithdrawal ? [] : [publicKey]));
  const [name, , meaning] = wordsOf(request);
  return (
    <Panel title={name} aside={meaning}>
      <Facts
        rows={[
          ["Validator", <Link to={validators}>{validatorOf(props)}</Link>],
          [signer, <Copyable name={signer.toLowerCase()} text={publicKey} isWhole />],
          ...(memberChange ? rowsOf(open, memberChange) : []),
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
