/**
 * Creates the objects that are never updated: keys and the genesis. Each step first reads from the API server, because
 * a cache may be stale and these actions cannot be undone.
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import { type GenesisFile, genesisHashOf, parseGenesis } from "@timecoin/protocol/genesis";
import { formatsOf } from "@timecoin/protocol/genesis/inherited-state";
import { invariant } from "@timecoin/protocol/types/errors";
import { inheritsState } from "../../../api/copy-spec.ts";
import { tierOfGroup } from "../../../api/group-spec.ts";
import { howToSaveKeys } from "../../../api/next-steps.ts";
import { counted } from "../../../api/wording.ts";
import type { GenesisFacts } from "../../../desired/context.ts";
import { withOwners, withState } from "../../../desired/copy/with-state.ts";
import { genesisConfigMap, genesisFileOf } from "../../../desired/keys/genesis-config-map.ts";
import { MANAGED_BY, MANAGED_BY_LABEL, NETWORK_LABEL } from "../../../desired/labels.ts";
import { claimName, genesisName, podName, workloadName } from "../../../desired/names.ts";
import { createsKeysInVault } from "../../../desired/signers/vault-key.ts";
import { TerminalError } from "../../../kube/controller/controller.ts";
import { eachLimited } from "../../../kube/each-limited.ts";
import { isAlreadyExists } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import { readLastState } from "../../../observe/backup/last-state.ts";
import { validatorsIn } from "../../../observe/keys/genesis-reader.ts";
import { genesisValidators, newestKeys } from "../../../observe/keys/genesis-validators.ts";
import { claimFactsOf, runsAnything } from "../../../observe/object-facts.ts";
import type { Decision } from "../../../plan/decision.ts";
import { type Facts, isValidator } from "../../../plan/facts.ts";
import { externalsOf, isShared } from "../../../plan/keys/external-validators.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import { unlessGone } from "../../shared/guards.ts";
import { createFirstKeysInVault, createMemberKeys } from "../../shared/member-keys.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { treasuryOfGenesis } from "../../shared/treasury.ts";
import { loadAddress } from "../permits/experiments.ts";
import { keepGenesisMetadata, restoreGenesis } from "./genesis-care.ts";
import { copyGenesis } from "./genesis-source.ts";
import { publishEntry } from "./publish-entry.ts";
import { rosterTextOf } from "./rotated-keys.ts";

const PARALLEL = 8;

export async function createKeys(
  options: ReconcileOptions,
  view: NetworkView,
  decision: Decision,
): Promise<void> {
  const wanted = view.facts.members.filter(({ member }) =>
    decision.createKeys.includes(member.name),
  );
  const forValidators = wanted.some(isValidator);
  if (forValidators && (await genesisExists(options, view))) return;
  const context = contextOf(options, view);
  await eachLimited(wanted, PARALLEL, async (subject) => {
    const { member } = subject;
    const isMade =
      isValidator(subject) && createsKeysInVault(context.network.spec)
        ? await createFirstKeysInVault(options, context, subject)
        : await createMemberKeys(options, context, member);
    if (!isMade) return;
    const reason = "it had none, and no genesis names one";
    options.actionLog.did("made keys", { network: view.key, member: member.name, reason });
  });
}

async function genesisExists({ http }: ReconcileOptions, { facts }: NetworkView): Promise<boolean> {
  const { name, namespace } = facts.network;
  const ref = { kind: KINDS.ConfigMap, namespace, name: genesisName(name) };
  return (await readIfThere(http, ref)) !== undefined;
}

interface GenesisWork {
  readonly decision: Decision;
  readonly object: NetworkObject;
  /** Of a new genesis, which waits while this is undefined. */
  readonly rulesVersion: number | undefined;
}

/** Awaits, creates, restores or replaces the genesis as decided. */
export async function settleGenesis(
  options: ReconcileOptions,
  view: NetworkView,
  work: GenesisWork,
): Promise<void> {
  await keepGenesisMetadata(options, view, work.object);
  if (work.decision.genesis.kind === "Await") await publishEntry(options, view, work.object);
  if (work.decision.genesis.kind === "Create") await createGenesis(options, view, work);
  if (work.decision.genesis.kind === "Restore") await restoreGenesis(options, view, work.object);
  if (work.decision.genesis.kind === "Replace") await removeGenesis(options, view, work.object);
}

async function createGenesis(
  options: ReconcileOptions,
  view: NetworkView,
  { object, rulesVersion }: GenesisWork,
): Promise<void> {
  if (rulesVersion === undefined) return;
  const context = contextOf(options, view);
  const { from } = context.network.spec.chain.genesis;
  if (from !== undefined) return copyGenesis(options, view, { from, object });
  const members = await newestKeys(options, view.facts);
  const own = await genesisValidators(options, view.facts, members);
  if (own === undefined) return;
  const treasury = await treasuryOfGenesis(options, context);
  const validators = [
    ...own.map((entry) =>
      // Version 0, with which only a copy begins, has no bonds.
      rulesVersion === 0 ? entry : withBond(view.facts, entry, treasury.address),
    ),
    ...externalsOf(context.network),
  ];
  const fresh = genesisFileOf(context, {
    nonce: toHex(options.randomBytes(32)),
    timeMs: options.clock.epochMs(),
    validators,
    treasury,
    load: await loadAddress(options, view),
    rulesVersion,
  });
  const file = await withInheritance(options, view.facts, fresh);
  const parsed = parseGenesis(file, options.isPossessed);
  if (!parsed.ok) throw new TerminalError(`the genesis of this spec is invalid: ${parsed.reason}`);
  const hash = toHex(genesisHashOf(parsed.value));
  const text = `${JSON.stringify(file, null, 2)}\n`;
  try {
    const firstClaims = claimUidsOf(view.facts);
    const rosterText = rosterTextOf(parsed.value, members);
    const firstMembers = isShared(context.network)
      ? validatorsIn(parsed.value).slice(0, own.length)
      : undefined;
    const configMap = genesisConfigMap(context, {
      text,
      hash,
      firstClaims,
      firstMembers,
      rosterText,
    });
    await options.http.create(KINDS.ConfigMap, configMap);
  } catch (error) {
    if (isAlreadyExists(error)) return; // another leader was first: its genesis counts
    throw error;
  }
  options.events.record({
    regarding: object,
    type: "Normal",
    reason: "GenesisCreated",
    action: "CreateGenesis",
    note: `genesis ${hash} of ${counted(validators.length, "validator")}, with rules version ${rulesVersion}. ${howToSaveKeys(context.network)}`,
  });
  warnOfMissingOwners(options, view.facts, object);
}

async function withInheritance(
  options: ReconcileOptions,
  { network, copy }: Facts,
  fresh: GenesisFile,
): Promise<GenesisFile & { readonly type?: string }> {
  if (copy?.summary !== undefined)
    return {
      ...withState(fresh, network.spec, copy.summary),
      type: formatsOf(copy.summary.state).genesis,
    };
  const { owners, fault } = await readLastState(options, network);
  if (fault !== undefined) throw new TerminalError(fault);
  invariant(owners !== undefined || !inheritsState(network.spec), "the plan waits for the state");
  return owners === undefined ? fresh : withOwners(fresh, owners);
}

function warnOfMissingOwners(
  { events }: ReconcileOptions,
  { network }: Facts,
  object: NetworkObject,
): void {
  const { externalValidators = [] } = network.spec.chain.genesis.create;
  const [first, ...more] = externalValidators.filter(({ owner }) => owner === undefined);
  if (first === undefined) return;
  const who = more.length === 0 ? first.name : `${first.name} and ${more.length} more`;
  events.record({
    regarding: object,
    type: "Warning",
    reason: "OwnerMissing",
    action: "CreateGenesis",
    note: `external validators without an owner (${who}): their bonds and rewards go to the address of their validator key. Under rules version 1 that stays the first key after a rotation, so they must keep it`,
  });
}

type Entry = GenesisFile["validators"][number];

/** An owner gives a validator its bond. Only Bronze ones of a Devnet without signers have none. */
function withBond({ network, members }: Facts, entry: Entry, owner: string): Entry {
  const group = members.find(({ member }) => member.name === entry.name)?.member.group ?? "";
  const tier = tierOfGroup(network.spec.validators, group);
  if (tier !== "Bronze") return { ...entry, tier, owner };
  const { chain, validators } = network.spec;
  return chain.profile === "Devnet" && validators.signer === undefined
    ? entry
    : { ...entry, owner };
}

/** The claims that the validators have now, before any of them has run: their first ones. */
function claimUidsOf({ members }: Facts): GenesisFacts["firstClaims"] {
  const claims = members.filter(isValidator).map(({ member, claim }) => [member.name, claim?.uid]);
  return Object.fromEntries(claims.filter(([, uid]) => uid !== undefined));
}

/**
 * Removes a genesis whose data is all gone; the next reconcile makes a new one with the same identities and a fresh
 * nonce. Only after fresh reads found no claim and no running pod.
 */
async function removeGenesis(
  options: ReconcileOptions,
  view: NetworkView,
  object: NetworkObject,
): Promise<void> {
  const { network, genesis } = view.facts;
  if (genesis.state !== "Present" || (await anythingLeft(options, view, genesis.genesis))) return;
  const { namespace } = network;
  for (const { member } of view.facts.members.filter(isValidator)) {
    const name = workloadName(network.name, member.name);
    const uid = view.live.statefulSets.get(name)?.metadata.uid;
    if (uid === undefined) continue;
    const ref = { kind: KINDS.StatefulSet, namespace, name };
    options.losses.mean(uid);
    await unlessGone(options.http.delete(ref, { uid, propagation: "Background" }));
  }
  const ref = { kind: KINDS.ConfigMap, namespace, name: genesisName(network.name) };
  await unlessGone(options.http.delete(ref, { uid: genesis.genesis.uid }));
  // Otherwise a restored old claim would bring it back.
  options.genesisReader.forget(network);
  // An external chain has not ended. Its genesis is copied again, for the members of this spec.
  if (network.spec.chain.genesis.from !== undefined) return;
  options.events.record({
    regarding: object,
    type: "Warning",
    reason: "GenesisReplaced",
    action: "ReplaceGenesis",
    note: `all claims are gone, so chain ${genesis.genesis.hash} ended: a new genesis with the same identities and a fresh nonce follows, and old votes prove nothing there`,
  });
}

/**
 * Bypasses the stores, which miss objects that have lost their label.
 * @throws TerminalError if a claim that the plan does not see holds data of the chain.
 */
async function anythingLeft(
  { http }: ReconcileOptions,
  { facts }: NetworkView,
  { hash }: GenesisFacts,
): Promise<boolean> {
  const { name: network, namespace } = facts.network;
  const { items: claims } = await http.list({ kind: KINDS.PersistentVolumeClaim, namespace });
  const holders = claims.filter((claim) => claimFactsOf(claim).signsFor === hash);
  for (const { metadata } of holders) {
    const owner = metadata.labels?.[NETWORK_LABEL] ?? network;
    if (owner === network) continue;
    throw new TerminalError(
      `claim ${metadata.name} holds data of chain ${hash} and belongs to network ${owner}. ConfigMap ${genesisName(network)} is the genesis of that chain. To begin a new chain here, save that ConfigMap and delete it`,
    );
  }
  if (holders.length > 0) {
    const names = holders.map(({ metadata }) => metadata.name).join(", ");
    throw new TerminalError(
      `the claims ${names} hold data of chain ${hash}, and lack the labels of this network. Give each the labels ${NETWORK_LABEL}=${network} and ${MANAGED_BY_LABEL}=${MANAGED_BY}`,
    );
  }
  let isLeft = false;
  await eachLimited(facts.members.filter(isValidator), PARALLEL, async ({ member }) => {
    const name = claimName(network, member.name);
    if (claims.some(({ metadata }) => metadata.name === name)) isLeft = true;
    const pod = { kind: KINDS.Pod, namespace, name: podName(network, member.name) };
    const found = await readIfThere(http, pod);
    if (found !== undefined && runsAnything(found)) isLeft = true;
  });
  return isLeft;
}
