/**
 * Takes the scaling step that the plan has chosen. The network is read again first, and the step is skipped if its spec
 * or its permits have changed.
 */

import type { KeyPair } from "@timecoin/protocol/crypto/pure-keys";
import { tierOfGroup } from "../../../api/group-spec.ts";
import { howToSaveKeys } from "../../../api/next-steps.ts";
import type { GenesisFacts } from "../../../desired/context.ts";
import { KINDS } from "../../../kube/kinds.ts";
import { readIfThere } from "../../../kube/read-if-there.ts";
import { signingKeysOf } from "../../../observe/keys/signing-keys.ts";
import { resultOrNothing } from "../../../observe/membership/validator-list.ts";
import type { RequestKind, ScaleStep } from "../../../plan/actions.ts";
import type { Decision } from "../../../plan/decision.ts";
import { isKeyLost } from "../../../plan/keys/lost-keys.ts";
import { chainMemberOf } from "../../../plan/votes/wanted.ts";
import { sameJson } from "../../../status/worth-writing.ts";
import { contextOf, type NetworkView } from "../../shared/build.ts";
import { refuseStaleDecision } from "../../shared/guards.ts";
import { isWithoutVote, sendRequest, sendWithdrawal } from "../../shared/member-requests.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";
import { findTreasury, openFirstTreasury, openTreasury } from "../../shared/treasury.ts";
import { addValidator, removeValidator } from "./roster-steps.ts";
import { withTreasuryAdvice } from "./treasury-advice.ts";

interface Work {
  readonly decision: Decision;
  readonly object: NetworkObject;
}

export async function takeScaleStep(
  options: ReconcileOptions,
  view: NetworkView,
  { decision: { scale }, object }: Work,
): Promise<void> {
  const { genesis } = view.facts;
  if (scale === undefined || genesis.state !== "Present") return;
  if (!(await isStillWanted(options, view))) return;
  const record = (reason: string, note: string) =>
    options.events.record({ regarding: object, type: "Normal", reason, action: "Scale", note });
  if (scale.kind === "Add") {
    const name = await addValidator(options, view, genesis.genesis, { ...scale, object });
    if (name !== undefined)
      record(
        "ValidatorAdded",
        `${name} has its key: it starts, and joins once it has caught up. ${howToSaveKeys(view.facts.network)}`,
      );
    return;
  }
  if (scale.kind === "Withdraw") {
    const txid = await withdraw(options, view, scale);
    const note = `the treasury withdraws ${scale.member}, and gets any bond back once evidence has expired`;
    if (txid !== undefined) record("ValidatorWithdrawn", `${note}: transaction ${txid}`);
    return;
  }
  const { kind, member: name } = scale;
  if (kind === "Remove") {
    if (!(await mayRemove(options, view, { genesis: genesis.genesis, name }))) return;
    const done = await removeValidator(options, view, { genesis: genesis.genesis, name });
    if (done === "Removed") record("ValidatorRemoved", `${name} has left, and is removed`);
    return;
  }
  const txid = await request(options, view, { kind, name, genesis: genesis.genesis });
  if (txid !== undefined) record(REASON[kind], `${name} ${NOTES[kind]}: transaction ${txid}`);
}

const REASON = {
  Register: "ValidatorRegisters",
  Begin: "ValidatorBegins",
  Exit: "ValidatorLeaves",
} as const satisfies Record<RequestKind, string>;

const NOTES = {
  Register: "is registered, and its bond is locked",
  Begin: "is ready, and votes from two blocks after this request is committed",
  Exit: "leaves, and stops voting two blocks after this request is committed",
} as const satisfies Record<RequestKind, string>;

/** The cache may lag behind the last reconcile, which may have granted a permit. */
export async function isStillWanted(
  { http }: ReconcileOptions,
  { facts }: NetworkView,
): Promise<boolean> {
  const { namespace, name, generation, status } = facts.network;
  const live = await readIfThere(http, { kind: KINDS.TimeCoinNetwork, namespace, name });
  const permits = live?.status?.["disruptions"];
  const isFree = !Array.isArray(permits) || permits.length === 0;
  const isSame = sameJson(live?.status?.["experiment"], status.experiment);
  return (
    live?.metadata.generation === generation &&
    isFree &&
    isSame &&
    live.status?.["task"] === undefined
  );
}

async function mayRemove(
  options: ReconcileOptions,
  view: NetworkView,
  { genesis, name }: { readonly genesis: GenesisFacts; readonly name: string },
): Promise<boolean> {
  const client = options.collector.clientOf(view.key);
  const entry = genesis.roster.validators.find((each) => each.name === name);
  if (client === undefined || entry === undefined) return false;
  const treasury = await findTreasury(options, contextOf(options, view));
  const { publicKey } = entry;
  const members = options.collector.respondingClientsOf(view.key);
  const { facts } = view;
  const isKeyless = facts.members.some(
    (each) => each.member.name === name && isKeyLost(facts, each),
  );
  const check = isWithoutVote(client, { publicKey, genesis, treasury, isKeyless }, members);
  return (await resultOrNothing(check)) ?? false;
}

async function withdraw(
  options: ReconcileOptions,
  view: NetworkView,
  { member, nodeId }: Extract<ScaleStep, { kind: "Withdraw" }>,
): Promise<string | undefined> {
  const { facts } = view;
  const client = options.collector.clientOf(view.key);
  if (client === undefined) return undefined;
  const context = contextOf(options, view);
  const treasury = await openTreasury(options, context);
  let firstTreasury: KeyPair | undefined;
  try {
    // The plan may have decided without a treasury, or with another one.
    if (facts.bondOwners?.[0] !== treasury.address) return undefined;
    const isOwner = chainMemberOf(facts, nodeId)?.owner === treasury.address;
    if (!isOwner) firstTreasury = await openFirstTreasury(options, context);
    const owner = isOwner ? treasury.key : firstTreasury;
    if (owner === undefined) return undefined;
    refuseStaleDecision(options, view, member);
    const setChanges = facts.chain?.setChanges;
    return await sendWithdrawal(client, { nodeId, owner, setChanges, treasury });
  } catch (error) {
    throw withTreasuryAdvice(facts, treasury, error);
  } finally {
    treasury.key.seed.fill(0);
    firstTreasury?.seed.fill(0);
  }
}

async function request(
  options: ReconcileOptions,
  view: NetworkView,
  what: { readonly kind: RequestKind; readonly name: string; readonly genesis: GenesisFacts },
): Promise<string | undefined> {
  const { kind, name, genesis } = what;
  const { network, members } = view.facts;
  const client = options.collector.clientOf(view.key);
  const subject = members.find(({ member }) => member.name === name);
  const entry = genesis.roster.validators.find((each) => each.name === name);
  if (client === undefined || subject === undefined || entry === undefined) return undefined;
  using keys = await signingKeysOf(options, view.facts, subject.member);
  if (keys === undefined) return undefined;
  const context = contextOf(options, view);
  const treasury = await openTreasury(options, context);
  let firstTreasury: KeyPair | undefined;
  try {
    if (kind === "Register") firstTreasury = await openFirstTreasury(options, context);
    else refuseStaleDecision(options, view, name);
    const { publicKey } = entry;
    const { admissions = [] } = network.spec.validators.membership;
    return await sendRequest(client, {
      kind,
      publicKey,
      keys,
      treasury,
      firstTreasury,
      tier: tierOfGroup(network.spec.validators, subject.member.group),
      newcomer: {
        name,
        admission: admissions.find((each) => each.name === name)?.signature,
        party: network.spec.consortium && `${network.name} -n ${network.namespace}`,
      },
      genesis,
      ruledOn: { chainState: subject.chainState, setChanges: view.facts.chain?.setChanges },
    });
  } catch (error) {
    throw withTreasuryAdvice(view.facts, treasury, error);
  } finally {
    treasury.key.seed.fill(0);
    firstTreasury?.seed.fill(0);
  }
}
