/** What a party of a running chain does for another: `add-partner`, `invite` and `admit`. */
import { existsSync } from "node:fs";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { nodeIdIn, nodesOf, type PartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { admissionOf } from "@timecoin/protocol/crypto/member-request";
import { type KeyPair, publicKeyOf, signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import { genesisHashOf, parseGenesis } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { firstFaults, orThrow } from "@timecoin/protocol/types/errors";
import { PUBLIC_FILE_MODE } from "@timecoin/runtime/founding-commands";
import { readKeyFile, writeNewFile } from "@timecoin/runtime/local-files";
import { type Consortium, MAX_PARTNERS } from "../../api/consortium-spec.ts";
import { GENESIS_KEY } from "../../desired/keys/genesis-config-map.ts";
import { TREASURY_KEY_FILE } from "../../desired/keys/treasury-secret.ts";
import { genesisName } from "../../desired/names.ts";
import type { KubeObject } from "../../kube/types.ts";
import { fileIn } from "../../observe/keys/key-custody.ts";
import { secretNameOf } from "../../observe/keys/treasury-key.ts";
import { PluginError } from "../errors.ts";
import { admissionText } from "../member-votes.ts";
import type { Output } from "../output.ts";
import { type View, warningsOf } from "../view.ts";
import { admitsByVote, candidacyOf } from "./candidates.ts";
import { formatInvitation, type Invitation } from "./invitation.ts";
import {
  changeLines,
  type PartnerChange,
  partnerChangeOf,
  replacementsOf,
} from "./partner-change.ts";
import { carryOut } from "./spec-change.ts";

type Parties = Invitation["parties"];

export interface PartnerOptions {
  /** Also if the entry moves or drops a node of the partner of its name. */
  readonly replace?: true;
  readonly manifests?: string;
  readonly dryRun?: true;
}

export interface AdmitOptions extends PartnerOptions {
  readonly out: string;
  readonly admissionKey?: string;
}

const usage = (message: string): PluginError => new PluginError("PLUGIN_USAGE", message);

export function consortiumOf({ network }: Pick<View, "network">): Consortium {
  const { consortium } = network.spec;
  if (consortium !== undefined) return consortium;
  throw usage(`network ${network.name} is no party: set spec.consortium.party`);
}

/** This party as a partner would list it. */
function ownParty(view: View): Parties[number] {
  const { peers = [] } = view.network.status.endpoints ?? {};
  const ids = view.members.flatMap(({ role, nodeID }) =>
    role === "Validator" && nodeID !== undefined ? [nodeID] : [],
  );
  const hidden = ids.filter((id) => peers.every((peer) => nodeIdIn(peer) !== id));
  return { name: consortiumOf(view).party, nodes: [...peers, ...hidden] };
}

interface Listing {
  readonly partners: Parties;
  readonly change: PartnerChange;
  /** The change and its warnings, for the user. */
  readonly report: readonly string[];
}

/** The partners with the party of this entry. */
export function partnersWith(view: View, entry: PartyEntry, { replace }: PartnerOptions): Listing {
  const { party, partners = [] } = consortiumOf(view);
  const { id, profile } = view.network.spec.chain;
  if (entry.chainId !== id || entry.profile !== profile)
    throw usage(
      `the entry is for the ${entry.profile} ${entry.chainId}, and this is the ${profile} ${id}`,
    );
  if (entry.party === party) throw usage(`the entry has this party's own name, ${party}`);
  const added = { name: entry.party, nodes: [...nodesOf(entry)] };
  const ids = new Set(added.nodes.map(nodeIdIn));
  const overlaps = ({ nodes }: Parties[number]) => nodes.some((node) => ids.has(nodeIdIn(node)));
  const others = partners.filter(({ name }) => name !== added.name);
  const holder = [ownParty(view), ...others].find(overlaps);
  if (holder !== undefined) throw usage(`the entry lists a node of party ${holder.name}`);
  if (others.length >= MAX_PARTNERS) throw usage(`a party has at most ${MAX_PARTNERS} partners`);
  const known = partners.find(({ name }) => name === added.name);
  const change = partnerChangeOf(known?.nodes ?? [], entry);
  const replaced = replacementsOf(change);
  if (replace !== true && replaced.length > 0)
    throw usage(
      `for partner ${added.name}, the entry ${firstFaults(replaced).join(", ")}. Anyone can write an entry in its name. If ${added.name} confirms this one, add --replace`,
    );
  return {
    partners: known
      ? partners.map((each) => (each === known ? added : each))
      : [...partners, added],
    change,
    report: changeLines(change, added.name, known !== undefined),
  };
}

/** A warning if the chain would halt without this party. */
function sizeWarnings(
  { network: { status } }: View,
  { party, validators }: PartyEntry,
  change: PartnerChange,
): string[] {
  const present = status.consortium?.parties.find(({ name }) => name === party)?.validators ?? 0;
  // An entry may list the present validators only among its peers.
  const kept = present - change.dropped.length;
  const count = Math.max(validators.length, kept + change.validators.length);
  const total = (status.quorum?.total ?? 0) - present + count;
  if (status.quorum === undefined || 3 * count < total) return [];
  return [
    `warning: ${party} would have ${count} of ${total} validators, a third or more, so the chain would halt without it`,
  ];
}

/** Listing a partner changes no approval, which is easy to overlook. */
function approvalNotes({ network }: View, entry: PartyEntry): readonly string[] {
  if (!admitsByVote(network)) return [];
  const { unapproved, outdated } = candidacyOf(network, entry);
  return [
    ...unapproved.map((each) => `only consortium admit approves ${admissionText(each)}`),
    ...outdated.map(
      (each) => `warning: this party still approves ${admissionText(each)}, which the entry lacks`,
    ),
  ];
}

async function setPartners(view: View, partners: Parties, party: string, options: PartnerOptions) {
  if (options.dryRun) return "nothing is changed";
  const to = { kubectl: view.kubectl, name: view.network.name, manifests: options.manifests };
  return await carryOut(to, { spec: { consortium: { partners } } }, `${party} is a partner`);
}

export async function addPartner(
  view: View,
  entry: PartyEntry,
  options: PartnerOptions,
): Promise<Output> {
  const { partners, change, report } = partnersWith(view, entry, options);
  const done = await setPartners(view, partners, entry.party, options);
  const notes = [...sizeWarnings(view, entry, change), ...approvalNotes(view, entry)];
  return { value: { partners, change }, lines: [...report, ...notes, done] };
}

export async function invitationOf(view: View, partners: Parties): Promise<Invitation> {
  const { name, status } = view.network;
  const { trustedBlock } = status.chain ?? {};
  if (trustedBlock === undefined)
    throw usage(
      `network ${name} has no status.chain.trustedBlock. It gets one within two minutes of its first block`,
    );
  const found = await view.kubectl.run(["get", "configmaps", genesisName(name), "--output=json"]);
  const text = (JSON.parse(found) as KubeObject).data?.[GENESIS_KEY] ?? "";
  const genesis = orThrow(parseGenesis(text), `ConfigMap ${genesisName(name)}: `);
  return { trustedBlock, parties: [ownParty(view), ...partners], admissions: [], genesis };
}

export function refuseExisting(file: string): void {
  if (existsSync(file)) throw new PluginError("PLUGIN_FILE", `${file} exists`);
}

/** The admission key that an entry offers is its treasury's. */
export const treasuryOf = ({ admissionKey, profile }: PartyEntry): string =>
  addressOf(fromHex(admissionKey, 32), addressNetworkOf(profile));

export function written(invitation: Invitation, file: string) {
  writeNewFile(file, formatInvitation(invitation), PUBLIC_FILE_MODE);
  const { trustedBlock, genesis } = invitation;
  const genesisHash = toHex(genesisHashOf(genesis));
  return {
    value: { file, genesisHash, trustedBlock, admitted: invitation.admissions.map((a) => a.name) },
    lines: [
      `genesis hash ${genesisHash}`,
      `trusted block ${trustedBlock}`,
      `wrote ${file}: send it to the other party`,
    ],
  };
}

export async function invite(view: View, file: string): Promise<Output> {
  const invitation = await invitationOf(view, consortiumOf(view).partners ?? []);
  const { value, lines } = written(invitation, file);
  return { value, lines: [...warningsOf(view.network), ...lines] };
}

async function treasuryKeyOf(view: View): Promise<KeyPair> {
  const name = secretNameOf(view);
  const secret = await view.kubectl.run(["get", "secrets", name, "--output=json"]);
  const file = fileIn(JSON.parse(secret) as KubeObject, TREASURY_KEY_FILE);
  if (!file.ok) throw usage(`Secret ${name} ${file.reason}`);
  return { seed: file.seed, publicKey: publicKeyOf(file.seed) };
}

/** None if anyone may join. */
async function admissionsOf(
  view: View,
  { validators }: PartyEntry,
  {
    genesisHash,
    keyFile,
  }: { readonly genesisHash: Uint8Array; readonly keyFile?: string | undefined },
): Promise<Invitation["admissions"]> {
  const { name, status } = view.network;
  if (status.rules?.parameters === undefined)
    throw usage(`network ${name} has not reported the chain's rules yet`);
  const { admissionKey } = status.rules;
  if (admissionKey === undefined) return [];
  const { seed, publicKey } =
    keyFile === undefined ? await treasuryKeyOf(view) : readKeyFile(keyFile);
  try {
    if (toHex(publicKey) !== admissionKey)
      throw usage(
        `${keyFile ?? "this party's treasury"} does not have the chain's admission key ${admissionKey}. Its holder runs admit, with --admission-key if it is a file. Every other party runs add-partner`,
      );
    const signer = { publicKey, sign: (message: Uint8Array) => signWithSeed(seed, message) };
    return validators.map((each) => {
      const keys = { publicKey: fromHex(each.publicKey, 32), nodeKey: fromHex(each.nodeKey, 32) };
      const signature = toHex(admissionOf(signer, genesisHash, keys));
      return { name: each.name, publicKey: each.publicKey, signature };
    });
  } finally {
    seed.fill(0);
  }
}

/** For a chain that does not admit by vote. */
export async function admitByKey(
  view: View,
  entry: PartyEntry,
  options: AdmitOptions,
): Promise<Output> {
  // A dry run signs nothing, so all that remains is the change of the partners.
  if (options.dryRun) return await addPartner(view, entry, options);
  const { out, admissionKey: keyFile } = options;
  refuseExisting(out);
  const { partners, change, report } = partnersWith(view, entry, options);
  const invitation = await invitationOf(view, partners);
  const genesisHash = genesisHashOf(invitation.genesis);
  const admissions = await admissionsOf(view, entry, { genesisHash, keyFile });
  const done = await setPartners(view, partners, entry.party, options);
  const { value, lines } = written({ ...invitation, admissions }, out);
  const treasury = treasuryOf(entry);
  return {
    value: { ...value, treasury, change },
    lines: [
      ...report,
      ...sizeWarnings(view, entry, change),
      ...admissions.map(({ name, publicKey }) => `admitted ${name}, key ${publicKey}`),
      done,
      `its treasury ${treasury} pays the bonds and fees`,
      ...warningsOf(view.network),
      ...lines,
    ],
  };
}
