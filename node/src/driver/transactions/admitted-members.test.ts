// A vote changes the admission key while members are registered and not yet ready.

import { equalBytes, ZERO_HASH } from "@timecoin/protocol/codec/bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import {
  admissionOf,
  approvePayload,
  exitPayload,
  readyPayload,
  registerPayload,
} from "@timecoin/protocol/crypto/member-request";
import { verifySignature as verify } from "@timecoin/protocol/crypto/verify/verify";
import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { leadsFrom, registrationHeightsOf } from "@timecoin/protocol/ledger/epochs";
import { identify } from "@timecoin/protocol/ledger/validate-transaction";
import { walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type { OutPoint, Transaction } from "@timecoin/protocol/types/chain";
import type { MemberRequest } from "@timecoin/protocol/types/member-request";
import type { RuleChange } from "@timecoin/protocol/types/rules";
import { NEVER } from "@timecoin/protocol/types/validator-state";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { allocation, spend } from "../../../test/faulty-validators.ts";
import { AdmittedMembers } from "./admitted-members.ts";

const [OLD_KEY, NEW_KEY] = [walletOf(50).key, walletOf(51).key];
const JOINER = walletOf(60).key;
const NODE_KEY = walletOf(61).key;
const OWNER = walletOf(62).address;
const REFUSED = { code: "TX_MEMBERSHIP", reason: expect.stringContaining("key has changed") };

function scene(admissionKey?: Uint8Array) {
  const parameters = {
    rulesVersion: 2,
    maxEvidenceAgeBlocks: 3,
    maxEvidenceAgeMs: 400,
    ...(admissionKey && { admissionKey }),
  };
  const network = new DriverNetwork({ coins: 20, parameters });
  network.start();
  network.untilHeight(2);
  const { genesisHash, genesis } = network;
  const { node, store } = network.at(0);
  let wallet = 0;
  const requesting = (payloadFor: (firstInput: OutPoint) => Uint8Array, locked = 0n) => {
    const coin = allocation(network, ++wallet);
    return spend(network, wallet, [coin], {
      fee: 20_000n + locked,
      payload: payloadFor(coin.outPoint),
    });
  };
  const finalize = (tx: Transaction): void => {
    expect(node.driver.submit(tx)).toMatchObject({ ok: true });
    network.until("it is final", () => store.transaction(txidOf(tx.body)) !== undefined);
    network.untilHeight(store.head()?.height ?? 0);
  };
  const register = (admitter: SigningKey): void => {
    const keys = { publicKey: JOINER.publicKey, nodeKey: NODE_KEY.publicKey };
    const terms = {
      genesisHash,
      owner: OWNER,
      admission: admissionOf(admitter, genesisHash, keys),
    };
    const payload = (firstInput: OutPoint) =>
      registerPayload(JOINER, NODE_KEY, { ...terms, firstInput });
    finalize(requesting(payload, genesis.parameters.validatorBond));
  };
  /** Ends with the last block before the activation. */
  const vote = (settings: Partial<RuleChange>): void => {
    const change = { version: 2, activationHeight: 0, parameters: {}, ...settings };
    for (const key of [0, 1, 2].map((i) => network.keyOf(i)))
      finalize(
        requesting((firstInput) => approvePayload(key, change, { genesisHash, firstInput })),
      );
    network.untilHeight(node.chain.head.height + 1);
  };
  const ready = (): Transaction => {
    const { blockHash } = node.chain.head;
    return requesting((firstInput) => readyPayload(JOINER, { genesisHash, firstInput, blockHash }));
  };
  const exit = () => requesting((firstInput) => exitPayload(JOINER, genesisHash, firstInput));
  const member = () =>
    node.chain.head.validatorState.members.find(({ validator }) =>
      equalBytes(validator.publicKey, JOINER.publicKey),
    );
  return { network, node, store, finalize, register, vote, ready, exit, member };
}

it.each([
  ["an open chain", undefined],
  ["a chain with another key", OLD_KEY.publicKey],
])("a new key on %s stops a registered member, which gets its bond back", (_, admissionKey) => {
  const { network, node, store, finalize, register, vote, ready, exit, member } =
    scene(admissionKey);
  register(OLD_KEY);
  vote({ admissionKey: NEW_KEY.publicKey });
  expect(node.driver.submit(ready())).toMatchObject(REFUSED);
  finalize(exit());
  network.until("it has left the registry", () => member() === undefined);
  let owned: readonly bigint[] | undefined;
  store.utxosOf(OWNER, 10, (_error, utxos) => (owned = utxos.map(({ value }) => value)));
  network.until("its outputs are listed", () => owned !== undefined);
  expect(owned).toEqual([network.genesis.parameters.validatorBond]);
});

it("a faulty leader cannot get that member in, and the chain goes on", () => {
  const { network, register, vote, ready, member } = scene();
  register(OLD_KEY);
  vote({ admissionKey: NEW_KEY.publicKey });
  const faulty = network.at(3);
  const { mempool } = faulty.node;
  const request = network.checked(faulty, [ready()]);
  let proposals = 0;
  mempool.select = () => (proposals++, request);
  network.untilHeight(faulty.height + 10);
  expect(proposals).toBeGreaterThan(0);
  expect(member()?.from).toBe(NEVER);
  network.checkSafety();
});

it("the activation removes its pending request from the mempool", () => {
  const { network, node, register, vote, ready, member } = scene();
  register(OLD_KEY);
  vote({ admissionKey: NEW_KEY.publicKey, activationHeight: 12 });
  for (const { node } of network.nodes) node.mempool.select = () => [];
  const tx = ready();
  expect(node.driver.submit(tx).ok).toBe(true);
  network.untilHeight(11);
  expect([node.mempool.has(identify(tx).id), member()?.from]).toEqual([false, NEVER]);
});

it("a member of the new key joins, also after a vote on something else", () => {
  const { network, store, finalize, register, vote, ready, member } = scene();
  vote({ admissionKey: NEW_KEY.publicKey });
  register(NEW_KEY);
  vote({ parameters: { dust: 1n } });
  const pruned = new AdmittedMembers({
    store: { head: () => store.head(), block: () => undefined },
    params: ledgerParamsOf(network.genesis, network.genesisHash),
    verify,
  });
  const request = { kind: "ready", publicKey: JOINER.publicKey } as MemberRequest;
  expect(pruned.refuse(request)).toContain("this node lacks the block");
  finalize(ready());
  expect(member()?.from).toBeLessThan(NEVER);
});

it("a vote that opens the chain stops nobody", () => {
  const { finalize, register, vote, ready, member } = scene(OLD_KEY.publicKey);
  register(OLD_KEY);
  vote({ admissionKey: ZERO_HASH });
  finalize(ready());
  expect(member()?.from).toBeLessThan(NEVER);
});

it("a member's first leader height names the blocks that can hold its registration", () => {
  const ranges = [1, 59, 60, 119, 120].map((height) => registrationHeightsOf(leadsFrom(height)));
  expect(ranges.map(({ first, last }) => `${first}-${last}`).join(" ")).toBe(
    "1-59 1-59 60-119 60-119 120-179",
  );
});
