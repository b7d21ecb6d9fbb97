/**
 * `consortium join`: gives a network what it still lacks of an invitation. One that has blocks takes only the
 * admissions, so a later invitation can change neither its partners nor what it trusts.
 */
import { toHex } from "@timecoin/protocol/codec/hex";
import { type PartyEntry, validatorNameOf } from "@timecoin/protocol/consortium/party-entry";
import { formatGenesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { MAX_PARTNERS } from "../../api/consortium-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { GENESIS_KEY } from "../../desired/genesis-config-map.ts";
import { sha256Of } from "../../observe/genesis-reader.ts";
import type { Kubectl } from "../kubectl.ts";
import type { Output } from "../output.ts";
import { NETWORKS, networkBy } from "../view.ts";
import { type Invitation, readInvitation, refusedInvitation } from "./invitation.ts";
import { consortiumOf } from "./invite.ts";
import { lastEntry } from "./published-entry.ts";
import { carryOut, type SpecChange } from "./spec-change.ts";

interface Newcomer {
  readonly network: TimeCoinNetwork;
  readonly party: string;
  /** As it was published last; undefined if it never was. */
  readonly entry: PartyEntry | undefined;
}

/** Why the invitation is not for this network; undefined if it is. */
function mismatchOf(
  { network, party, entry }: Newcomer,
  { genesis, admissions, parties }: Invitation,
): string | undefined {
  const { id, profile } = network.spec.chain;
  if (genesis.chainId !== id || genesis.profile !== profile)
    return `it is for the ${genesis.profile} ${genesis.chainId}, and spec.chain names the ${profile} ${id}`;
  const hash = toHex(genesisHashOf(genesis));
  const { chain } = network.status;
  if ((chain?.genesisHash ?? hash) !== hash)
    return `it has the genesis ${hash}, and network ${network.name} already has another`;
  const keys = new Map(entry?.validators.map(({ name, publicKey }) => [name, publicKey]));
  const stray = admissions.find(({ name, publicKey }) => keys.get(name) !== publicKey);
  if (stray !== undefined)
    return `it admits ${stray.name} with a key that is not in the entry of ${party}. Send the current entry`;
  const own = new Set(keys.values());
  if (chain === undefined && genesis.validators.some(({ publicKey }) => own.has(toHex(publicKey))))
    return `the genesis has a key of ${party}, so this party is a founder: run consortium accept`;
  const partners = parties.filter(({ name }) => name !== party);
  if (partners.length > MAX_PARTNERS) return `a party has at most ${MAX_PARTNERS} partners`;
  return undefined;
}

function changeOf({ network, party }: Newcomer, invitation: Invitation): SpecChange {
  const suffix = validatorNameOf(party, "");
  const admissions = invitation.admissions.map(({ name, signature }) => ({
    name: name.slice(0, -suffix.length),
    signature,
  }));
  const admitted = admissions.length === 0 ? {} : { validators: { membership: { admissions } } };
  const { chain } = network.status;
  if ((chain?.height ?? 0) > 0) return { spec: admitted };
  const partners = invitation.parties.filter(({ name }) => name !== party);
  const spec = { ...admitted, consortium: { partners, trustedBlock: invitation.trustedBlock } };
  if (chain !== undefined) return { spec };
  const name = `${network.name}-invitation`;
  const text = formatGenesis(invitation.genesis);
  const from = { configMapRef: { name, key: GENESIS_KEY }, sha256: sha256Of(text) };
  const data = { [GENESIS_KEY]: text };
  const configMap = { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data };
  return { configMap, spec: { ...spec, chain: { genesis: { awaited: null, from } } } };
}

function warningsOf({ network, party }: Newcomer, invitation: Invitation): readonly string[] {
  const { owner, allocations = [] } = network.spec.chain.genesis.awaited ?? {};
  const isIgnored = network.status.chain === undefined && (owner ?? allocations[0]) !== undefined;
  const canDial = invitation.parties.some(
    ({ name, nodes }) => name !== party && nodes.some((node) => node.includes("@")),
  );
  return [
    isIgnored &&
      "awaited.owner and allocations apply only to founders: the treasury owns the bonds",
    !canDial && "no partner has an address, so the partners must dial this party",
  ].filter((warning) => warning !== false);
}

export async function join(
  kubectl: Kubectl,
  { name, file }: { readonly name: string; readonly file: string },
  manifests: string | undefined,
): Promise<Output> {
  const invitation = readInvitation(file);
  const network = await networkBy(kubectl, ["get", NETWORKS, name]);
  const { party } = consortiumOf({ network });
  const newcomer = { network, party, entry: await lastEntry(kubectl, network) };
  const mismatch = mismatchOf(newcomer, invitation);
  if (mismatch !== undefined) throw refusedInvitation(file, mismatch);
  const change = changeOf(newcomer, invitation);
  const { trustedBlock } = invitation;
  const genesisHash = toHex(genesisHashOf(invitation.genesis));
  const admitted = invitation.admissions.map((each) => each.name);
  const warnings = warningsOf(newcomer, invitation);
  const value = { genesisHash, trustedBlock, admitted, warnings };
  const to = { kubectl, name, manifests };
  if (Object.keys(change.spec).length === 0)
    return { value, lines: [`${name} has blocks, and ${file} admits nobody; nothing is changed`] };
  if (!("consortium" in change.spec))
    return { value, lines: [await carryOut(to, change, `${admitted.join(", ")} may register`)] };
  const done = "the members sync, and the validators join once they are admitted and funded";
  const lines = [
    ...warnings.map((warning) => `warning: ${warning}`),
    `genesis hash ${genesisHash}`,
    `trusted block ${trustedBlock}`,
    "Compare both with a second party: `time-cli get-block-hash HEIGHT` shows its hash of that block.",
    await carryOut(to, change, done),
  ];
  return { value, lines };
}
