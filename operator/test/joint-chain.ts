/** A running chain of four outside validators, and the network `demo` as a further party of it. */
import { toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { openSigningKey, type SigningKey } from "@timecoin/protocol/crypto/keys";
import { rotatePayload } from "@timecoin/protocol/crypto/member-request";
import { type KeyPair, publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import type { MemberChange } from "@timecoin/protocol/types/member-votes";
import type { RuleChange } from "@timecoin/protocol/types/rules";
import type { DraftOrder, ValidatorRequest } from "@timecoin/sdk/draft/draft-transfer";
import { keyringOf } from "@timecoin/sdk/keys/signer";
import { preparePayment } from "@timecoin/sdk/pay/make-payment";
import { openRoute } from "@timecoin/sdk/pay/payment-route";
import { askToApprove, askToVoteOnMember } from "@timecoin/sdk/validators/validator-requests";
import { parseNetwork, type TimeCoinNetwork } from "../src/api/network.ts";
import { parseNode } from "../src/api/node.ts";
import type { FakeChain } from "./fake-chain.ts";
import { entryOf, seedsOf } from "./key-holder.ts";
import type { OperatorBench } from "./operator-bench.ts";

export const FOUNDERS = [0, 1, 2, 3];
const BANK_SEED = new Uint8Array(32).fill(200);
const BANK = { seed: BANK_SEED, publicKey: publicKeyOf(BANK_SEED) };
export const BANK_ADDRESS = addressOf(BANK.publicKey, "testnet");

/** The text of its genesis. The fake chain's blocks are a second apart, so they stay in the past. */
export const jointGenesis = (parameters: object = {}, ageMs = 3_600_000): string =>
  JSON.stringify({
    chainId: "demo-1",
    profile: "Testnet",
    nonce: "11".repeat(32),
    timeMs: Date.now() - ageMs,
    parameters: { rulesVersion: 2, minValidators: 3, setChangesPerEpoch: 8, ...parameters },
    validators: FOUNDERS.map(entryOf),
    allocations: [{ address: BANK_ADDRESS, amount: "100000" }],
  });

export function chainOf(bench: OperatorBench): FakeChain {
  const chain = bench.cluster.chainOf("demo");
  if (chain === undefined) throw new Error("the network has no genesis yet");
  return chain;
}

export function networkIn(bench: OperatorBench): TimeCoinNetwork {
  const parsed = parseNetwork(bench.object("TimeCoinNetwork", "demo"));
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.network;
}

/** From now on the certificates have the real signatures of these founders. */
export function signWith(bench: OperatorBench, numbers: readonly number[]): void {
  const keys = numbers.map((number) => openSigningKey(seedsOf(number).validatorSeed));
  chainOf(bench).signingKeys.splice(0, Number.POSITIVE_INFINITY, ...keys);
}

/** From now on the nodes report that this member's key signs nothing. */
export function silenceKeyOf(bench: OperatorBench, member: string): void {
  const { publicKey = "" } = parseNode(bench.object("TimeCoinNode", `demo-${member}`)).status;
  bench.cluster.outsiders.set(publicKey, false);
}

/** Pays from the allocation of the genesis. */
export const payTo = (bench: OperatorBench, to: string, time: bigint): Promise<void> =>
  payOn(chainOf(bench), to, time);

export const payOn = (chain: FakeChain, to: string, time: bigint): Promise<void> =>
  send(chain, { to, amount: time * 100_000_000n });

/** A founder approves a change of the rules. */
export const approveAs = (
  bench: OperatorBench,
  number: number,
  change: RuleChange,
): Promise<void> => approveOn(chainOf(bench), number, change);

export function approveOn(chain: FakeChain, number: number, change: RuleChange): Promise<void> {
  const validatorRequest = askToApprove(openSigningKey(seedsOf(number).validatorSeed), change);
  return send(chain, { to: BANK_ADDRESS, amount: 100_000_000n, validatorRequest });
}

/** A founder approves an admission or a removal, or revokes that. */
export function voteAs(
  bench: OperatorBench,
  number: number,
  change: MemberChange,
  approves = true,
): Promise<void> {
  return voteOn(chainOf(bench), number, change, approves);
}

export function voteOn(
  chain: FakeChain,
  number: number,
  change: MemberChange,
  approves = true,
): Promise<void> {
  const key = openSigningKey(seedsOf(number).validatorSeed);
  const validatorRequest = askToVoteOnMember(key, { change, approves });
  return send(chain, { to: BANK_ADDRESS, amount: 100_000_000n, validatorRequest });
}

/** Replaces a validator's key with one that the network lacks, and returns that key. */
export async function rotateAsThief(chain: FakeChain, stolen: SigningKey): Promise<string> {
  const own = openSigningKey(new Uint8Array(32).fill(201));
  const validatorRequest: ValidatorRequest = {
    locked: 0n,
    payloadFor: (place) => rotatePayload(stolen, own, place),
  };
  await send(chain, { to: BANK_ADDRESS, amount: 100_000_000n, validatorRequest });
  return toHex(own.publicKey);
}

interface Payment {
  readonly to: string;
  readonly amount: bigint;
  readonly validatorRequest?: ValidatorRequest;
}

export const send = (chain: FakeChain, { validatorRequest, ...receiver }: Payment): Promise<void> =>
  sendFrom(chain, BANK, {
    spending: { kind: "pay", receivers: [receiver] },
    validatorRequest,
    maxFee: 100_000_000n,
  });

export async function sendFrom(chain: FakeChain, key: KeyPair, order: DraftOrder): Promise<void> {
  const client = chain.client();
  const route = await openRoute(client, { isNodeTrusted: true });
  const { hex } = await preparePayment(route, { ...order, keyring: keyringOf([key]) });
  await client.call("sendrawtransaction", { hex });
}

/** Advances the cluster and reconciles until `isDone`, without the backoff of refused actions. */
export async function runUntil(bench: OperatorBench, isDone: () => boolean): Promise<void> {
  for (let i = 0; i < 120; i++) {
    bench.cluster.turn();
    await bench.pauses.advance(60_000);
    await bench.reconcile();
    if (networkIn(bench).status.conditions !== undefined && isDone()) return;
  }
  throw new Error(`not done: ${JSON.stringify(networkIn(bench).status.conditions)}`);
}

export function runFor(bench: OperatorBench, steps: number): Promise<void> {
  let left = steps;
  return runUntil(bench, () => --left <= 0);
}
