/**
 * Facts for the tests of the pure modules: a healthy network in which every member runs the desired template, signs and
 * responds promptly. Each test changes what it is about.
 */

import { parseNetwork, type TimeCoinNetwork } from "../src/api/network.ts";
import type { NetworkSpecInput } from "../src/api/network-spec.ts";
import type { NetworkStatus } from "../src/api/network-status.ts";
import type { GenesisFacts } from "../src/desired/context.ts";
import { firstRoster, withGroups } from "../src/desired/membership/roster.ts";
import { type Member, podName } from "../src/desired/names.ts";
import type { ChainFacts, Facts, MemberFacts } from "../src/plan/facts.ts";
import { membersOf } from "../src/plan/membership/members.ts";
import { plan } from "../src/plan/plan.ts";
import type { PodFacts } from "../src/plan/pod-facts.ts";
import { type Assessment, assess } from "../src/status/conditions.ts";

export const NOW_MS = Date.parse("2026-11-22T10:00:00Z");
export const HEIGHT = 1000;
export const WANTED = { intent: "new", templateHash: "new" };
export const GENESIS_HASH = "9f".repeat(32);

export interface NetworkFields {
  readonly name?: string;
  readonly uid?: string;
  readonly spec?: Partial<NetworkSpecInput>;
  readonly status?: NetworkStatus;
}

/** The object of a network as the API server would send it. */
export function networkObject(fields: NetworkFields = {}) {
  const spec: NetworkSpecInput = {
    image: { repository: "registry.example/timed", tag: "1.4.0" },
    chain: { id: "demo-1", profile: "Testnet" },
    validators: { replicas: 4 },
    ...fields.spec,
  };
  return {
    apiVersion: "timecoin.dev/v1alpha1",
    kind: "TimeCoinNetwork",
    metadata: {
      name: fields.name ?? "demo",
      namespace: "chain",
      uid: fields.uid ?? "00000000-0000-4000-8000-000000000001",
      resourceVersion: "1",
      generation: 1,
      creationTimestamp: "2026-11-22T09:00:00Z",
    },
    spec,
    ...(fields.status === undefined ? {} : { status: fields.status }),
  };
}

export function networkOf(fields: NetworkFields = {}): TimeCoinNetwork {
  const parsed = parseNetwork(networkObject(fields));
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.network;
}

/** Distinct and fixed, but not real keys. */
const hexOf = (index: number, characters: number) =>
  (index + 1)
    .toString(16)
    .padStart(2, "0")
    .repeat(characters / 2);

export const publicKeyOf = (index: number) => hexOf(index, 64);

export function genesisOf(count: number): GenesisFacts {
  const validators = Array.from({ length: count }, (_, i) => ({
    name: `val-${i}`,
    publicKey: publicKeyOf(i),
    nodeID: hexOf(i + 100, 40),
  }));
  return {
    uid: "genesis-uid",
    hash: GENESIS_HASH,
    chainId: "demo-1",
    validators,
    roster: firstRoster(validators),
    firstClaims: Object.fromEntries(validators.map(({ name }) => [name, `${name}-claim`])),
  };
}

export function podOf(network: string, member: string, fields: Partial<PodFacts> = {}): PodFacts {
  return {
    name: podName(network, member),
    uid: `${member}-pod-1`,
    ready: true,
    readyTurnedAtMs: NOW_MS - 1_000_000,
    deleting: false,
    running: true,
    templateHash: WANTED.templateHash,
    nodeName: `node-${member}`,
    waiting: "",
    noNode: "",
    halted: false,
    image: "registry.example/timed:1.4.0",
    restarts: 0,
    createdAtMs: NOW_MS - 1_000_000,
    ...fields,
  };
}

function healthyMember(network: TimeCoinNetwork, member: Member, index: number): MemberFacts {
  const isValidator = member.role === "Validator";
  const publicKey = isValidator ? publicKeyOf(index) : undefined;
  return {
    member,
    chainState: isValidator ? "Voting" : "Unknown",
    identity: {
      state: "Present",
      identity: { publicKey, keyHash: hexOf(index, 40), nodeID: hexOf(index + 100, 40) },
    },
    claim: {
      uid: `${member.name}-claim`,
      deleting: false,
      signsFor: GENESIS_HASH,
    },
    workload: { intent: WANTED.intent, observed: true },
    wanted: WANTED,
    pod: podOf(network.name, member.name),
    response: {
      ageMs: 100,
      genesisHash: GENESIS_HASH,
      height: HEIGHT,
      commitAgeMs: 500,
      lastSignedHeight: isValidator ? HEIGHT : undefined,
      signedAgeMs: isValidator ? 100 : undefined,
      isStateLost: false,
      firstHeight: 0,
    },
    safety: { ageMs: 100, safe: true, reason: "" },
    node: { generation: 1, status: {} },
  };
}

/** The facts of a chain without external validators. */
export const CHAIN: ChainFacts = {
  height: HEIGHT,
  others: 0,
  othersSigning: 0,
  othersSigningNow: 0,
  minValidators: 4,
  setChanges: 0,
  maxSetChanges: 20,
  nextEpoch: HEIGHT + 60,
};

/** A healthy network. */
export function healthyFacts(fields: NetworkFields = {}): Facts {
  const network = networkOf(fields);
  const first = genesisOf(network.spec.validators.replicas);
  const roster = withGroups(first.roster, membersOf(network, { state: "Missing" })) ?? first.roster;
  const genesis = { state: "Present", genesis: { ...first, roster } } as const;
  const members = membersOf(network, genesis);
  return {
    nowMs: NOW_MS,
    network,
    genesis,
    chain: CHAIN,
    refusal: undefined,
    members: members.map((member, index) => healthyMember(network, member, index)),
    checks: [],
    leftovers: [],
    experiments: [],
    tasks: [],
    workers: [],
  };
}

/** The facts with some members changed. */
export function withMembers(
  facts: Facts,
  change: (member: MemberFacts, index: number) => MemberFacts,
): Facts {
  return { ...facts, members: facts.members.map(change) };
}

/** The facts with another status in the network. */
export function withStatus(facts: Facts, status: NetworkStatus): Facts {
  return { ...facts, network: { ...facts.network, status } };
}

/** A member that still runs the template of an earlier spec. */
export function outdated(member: MemberFacts): MemberFacts {
  const pod = member.pod === undefined ? undefined : { ...member.pod, templateHash: "old" };
  return { ...member, workload: { intent: "old", observed: true }, pod };
}

/** The decision of the plan, with its conditions. */
export const assessed = (facts: Facts): Assessment => assess(plan(facts));
