/**
 * `consortium join`: gives a network what it still lacks of an invitation. One that has blocks takes only the
 * admissions, so a later invitation can change neither its partners nor what it trusts.
 */
import { toHex } from "@timecoin/protocol/codec/hex";
import {
  ANYONE,
  BY_VOTE,
  type PartyEntry,
  validatorNameOf,
} from "@timecoin/protocol/consortium/party-entry";
import { mainParametersOf, membershipWarnings } from "@timecoin/protocol/consortium/terms";
import { formatGenesis, type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { formatForPeople } from "@timecoin/runtime/pure/print";
import { MAX_PARTNERS } from "../../api/consortium-spec.ts";
import type { TimeCoinNetwork } from "../../api/network.ts";
import { GENESIS_KEY } from "../../desired/keys/genesis-config-map.ts";
import { sha256Of } from "../../observe/keys/genesis-reader.ts";
import { awaitsGenesis } from "../../plan/keys/founding.ts";
import type { Kubectl } from "../kubectl.ts";
import type { Output } from "../output.ts";
import { NETWORKS, networkBy } from "../view.ts";
import { type Invitation, readInvitation, refusedInvitation } from "./invitation.ts";
import { consortiumOf } from "./invite.ts";
import { lastEntry, publishedEntry } from "./published-entry.ts";
import { carryOut, howToBeginAgain, type SpecChange } from "./spec-change.ts";

export interface JoinOptions {
  /** A directory. */
  readonly manifests?: string;
  readonly dryRun?: true;
}

const ENTRY_TIMEOUT_MS = 30_000;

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
  if (genesis.parameters.faultInjection)
    return "its genesis allows faultInjection, which a chain of several parties must not";
  const { chain } = network.status;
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

/** The admission key as hex, or words for a chain without one that can sign. */
function admitterIn({ parameters: { admissionKey } }: Genesis): string {
  const key = admissionKey === undefined ? ANYONE : toHex(admissionKey);
  return key === ADMISSION_BY_VOTE ? BY_VOTE : key;
}

function warningsOf({ network, party }: Newcomer, invitation: Invitation): readonly string[] {
  const { owner, allocations = [] } = network.spec.chain.genesis.awaited ?? {};
  const isIgnored = network.status.chain === undefined && (owner ?? allocations[0]) !== undefined;
  const canDial = invitation.parties.some(
    ({ name, nodes }) => name !== party && nodes.some((node) => node.includes("@")),
  );
  const earlier = network.spec.consortium?.trustedBlock ?? invitation.trustedBlock;
  return [
    ...membershipWarnings(invitation.genesis),
    ![ANYONE, BY_VOTE].includes(admitterIn(invitation.genesis)) &&
      "the holder of the admission key can add validators alone, and so take the chain over, unless the chain has since adopted admission by vote",
    earlier !== invitation.trustedBlock &&
      "a member's pod keeps the earlier trusted block until it exits with TRUST_OLD, or you delete it",
    isIgnored &&
      "awaited.owner and allocations apply only to founders: the treasury owns the bonds",
    !canDial && "no partner has an address, so the partners must dial this party",
  ].filter((warning) => warning !== false);
}

/** The parameters are those of the genesis. A vote may have changed them since. */
function termsOf({ party }: Newcomer, { genesis, parties }: Invitation) {
  return {
    chainId: genesis.chainId,
    profile: genesis.profile,
    genesisParameters: {
      ...mainParametersOf(genesis),
      admissionKey: admitterIn(genesis),
    },
    partners: parties
      .filter(({ name }) => name !== party)
      .map(({ name, nodes }) => ({ name, nodes: nodes.join(" ") })),
  };
}

async function newcomerOf(kubectl: Kubectl, name: string): Promise<Newcomer> {
  const network = await networkBy(kubectl, ["get", NETWORKS, name]);
  const { party } = consortiumOf({ network });
  // It gets its keys and its treasury only while it awaits the genesis. A current entry proves that it has them.
  if (awaitsGenesis(network))
    return { party, ...(await publishedEntry(kubectl, name, ENTRY_TIMEOUT_MS)) };
  return { network, party, entry: await lastEntry(kubectl, network) };
}

export async function join(
  kubectl: Kubectl,
  { name, file }: { readonly name: string; readonly file: string },
  { manifests, dryRun }: JoinOptions,
): Promise<Output> {
  const invitation = readInvitation(file);
  const newcomer = await newcomerOf(kubectl, name);
  const mismatch = mismatchOf(newcomer, invitation);
  if (mismatch !== undefined) throw refusedInvitation(file, mismatch);
  const genesisHash = toHex(genesisHashOf(invitation.genesis));
  if ((newcomer.network.status.chain?.genesisHash ?? genesisHash) !== genesisHash)
    throw refusedInvitation(
      file,
      `it has the genesis ${genesisHash}, and network ${name} already has another. ${howToBeginAgain(name)}`,
    );
  const change = changeOf(newcomer, invitation);
  const isJoining = "consortium" in change.spec;
  const { trustedBlock } = invitation;
  const admitted = invitation.admissions.map((each) => each.name);
  const warnings = isJoining ? warningsOf(newcomer, invitation) : [];
  const terms = termsOf(newcomer, invitation);
  const value = { ...terms, genesisHash, trustedBlock, admitted, warnings };
  const finish = async (done: string): Promise<string> =>
    dryRun ? "nothing is changed" : await carryOut({ kubectl, name, manifests }, change, done);
  if (!isJoining) {
    const kept = `${name} has blocks, so it keeps its partners and what it trusts. \`consortium add-partner\` corrects a partner. Blocks from a false invitation cannot be corrected. ${howToBeginAgain(name)}`;
    const done =
      admitted.length === 0
        ? `${file} admits nobody; nothing is changed`
        : await finish(`${admitted.join(", ")} may register`);
    return { value, lines: [kept, done] };
  }
  const lines = [
    ...formatForPeople(terms).trimEnd().split("\n"),
    ...warnings.map((warning) => `warning: ${warning}`),
    `genesis hash ${genesisHash}`,
    `trusted block ${trustedBlock}`,
    "Compare both, and the partners, with a second party: `time-cli get-block-hash HEIGHT` shows its hash of that block.",
    await finish("the members sync, and the validators join once they are admitted and funded"),
  ];
  return { value, lines };
}
