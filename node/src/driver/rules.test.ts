// Networks of whole nodes that vote on their rules, and what version 2 changes for them.

import { compareBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeMemberRequest } from "@timecoin/protocol/codec/member-request";
import { txSignBytes, voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { blockHashOf, txidOf, validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import { approvePayload, exitPayload } from "@timecoin/protocol/crypto/member-request";
import { keyHashOf, nodeIdOf, publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { verifySignature as verify } from "@timecoin/protocol/crypto/verify/verify";
import { judgeLightBlock } from "@timecoin/protocol/ledger/light-client";
import { identify } from "@timecoin/protocol/ledger/validate-transaction";
import { type BlockHeader, type OutPoint, PRECOMMIT } from "@timecoin/protocol/types/chain";
import { NEWEST_RULES, type RuleChange } from "@timecoin/protocol/types/rules";
import { NEVER } from "@timecoin/protocol/types/validator-state";
import { describe, expect, it } from "vitest";
import { DriverNetwork, type DriverNetworkOptions, nodeSeed } from "../../test/driver-network.ts";
import { keepBusy, sharesOf, spend } from "../../test/faulty-validators.ts";

const VERSION_2: RuleChange = { version: 2, activationHeight: 0, parameters: {} };

function started(options: DriverNetworkOptions = {}): DriverNetwork {
  const network = new DriverNetwork(options);
  network.start();
  network.untilHeight(3);
  return network;
}

/** Spends the coin of a wallet to itself, with a request. */
function requesting(
  network: DriverNetwork,
  wallet: number,
  payloadFor: (at: OutPoint) => Uint8Array,
) {
  const coin = network.coinOf(wallet);
  return spend(network, wallet, [coin], { fee: 20_000n, payload: payloadFor(coin.outPoint) });
}

const approval = (network: DriverNetwork, i: number, change = VERSION_2) =>
  requesting(network, i, (firstInput) =>
    approvePayload(network.keyOf(i), change, { genesisHash: network.genesisHash, firstInput }),
  );

const stateOf = (network: DriverNetwork) => network.at(0).node.chain.head.validatorState;

function vote(network: DriverNetwork, change: RuleChange): void {
  for (const i of [0, 1, 2])
    expect(network.at(0).node.driver.submit(approval(network, i, change))).toMatchObject({
      ok: true,
    });
  network.until("it is scheduled", () => stateOf(network).rules?.scheduled !== undefined);
}

describe("a vote on the rules", () => {
  it("changes them at its height on every node, also on one that syncs or restarts later", () => {
    const network = started();
    vote(network, { ...VERSION_2, activationHeight: 12 });
    network.at(3).crash();
    network.untilHeight(14);
    vote(network, { ...VERSION_2, parameters: { minFee: 30_000n } });
    network.start(network.at(3), network.addFullNode());
    network.untilHeight(30);
    for (const { store, node } of network.nodes) {
      expect([11, 12].map((height) => store.block(height)?.block.header.version)).toEqual([2, 3]);
      expect(node.driver.submit(network.payment(5, 6))).toMatchObject({ code: "TX_FEE_TOO_LOW" });
    }
    network.checkSafety();
  });

  it("drops the pending payments that the new rules refuse, and penalizes nobody for them", () => {
    const network = started({ coins: 40, parameters: { maxBlockTxs: 1 } });
    vote(network, { ...VERSION_2, activationHeight: 15, parameters: { minFee: 30_000n } });
    const payments = Array.from({ length: 30 }, (_, i) => network.payment(10 + i, 6));
    for (const payment of payments) network.at(0).node.driver.submit(payment);
    network.untilHeight(25);
    const final = payments.flatMap(
      ({ body }) => network.at(0).store.transaction(txidOf(body)) ?? [],
    );
    expect(Math.max(...final.map(({ height }) => height))).toBe(14);
    for (const { node, store } of network.nodes) {
      expect(node.mempool.size).toBe(0);
      expect(node.driver.peers.all()).toHaveLength(3);
      expect(store.block(15)?.certificate.round).toBe(0);
    }
  });

  it("stops a node before a version that it lacks, with nothing signed under it", () => {
    const network = started();
    vote(network, { ...VERSION_2, version: NEWEST_RULES + 1, activationHeight: 12 });
    network.until("all have stopped", () => network.nodes.every(({ fatal }) => fatal.length > 0));
    network.at(0).crash();
    network.at(0).start();
    expect(network.at(0).fatal).toHaveLength(2);
    for (const { fatal, store } of network.nodes) {
      expect(fatal.at(-1)).toMatchObject({ code: "RULES_UNSUPPORTED" });
      expect(store.head()?.height).toBe(11);
    }
    expect(network.signed.filter((place) => Number(place.split("/")[1]) >= 12)).toEqual([]);
  });
});

it("a chain's first vote needs only a quorum, although a validator is down", () => {
  const network = started();
  network.at(3).crash();
  vote(network, VERSION_2);
  network.untilHeight(network.at(0).height + 3);
  expect(stateOf(network).rules?.active.version).toBe(2);
});

it("the reports that a validator of 0.3.0 sends before the first vote are read, and its link stays", () => {
  const network = started();
  const [receiver, sender] = [network.at(0), network.at(3)];
  for (const isComplete of [0, 1])
    sender.node.transport.send(receiver.options.id, Uint8Array.of(0x1c, isComplete));
  network.untilHeight(6);
  const received = { direction: "in", type: "ruleSupport" };
  expect(receiver.metrics.value("p2p_messages_total", received)).toBe(2);
  expect(receiver.node.driver.peers.get(sender.options.id)).toBeDefined();
});

it("three of four shorten the wait for a validator that is gone, and go on without it", () => {
  const network = started({
    parameters: { rulesVersion: 2, maxSilentBlocks: 86_400, minValidators: 3 },
  });
  network.at(3).crash();
  network.untilHeight(10);
  vote(network, { ...VERSION_2, parameters: { maxSilentBlocks: 100n } });
  network.until("it is removed", () => stateOf(network).validators.length === 3, 600_000);
  // The first block of an epoch after 100 blocks of silence removes it.
  const gone = stateOf(network).members.filter(({ until }) => until !== NEVER);
  expect(gone).toMatchObject([
    { validator: { publicKey: network.keyOf(3).publicKey }, until: 123 },
  ]);
  network.untilHeight(network.at(0).height + 3);
  network.checkSafety();
});

describe("rewards of version 2", () => {
  it.each([
    { validators: 5, voteRelay: "mesh", oneWayMs: 40 },
    { validators: 5, voteRelay: "mesh", oneWayMs: 100 },
    { validators: 10, voteRelay: "leader", oneWayMs: 100 },
  ] as const)(
    "reach one of $validators validators that is $oneWayMs ms away from a busy $voteRelay network",
    ({ validators, voteRelay, oneWayMs }) => {
      const far = nodeIdOf(publicKeyOf(nodeSeed(4)));
      const network = started({
        validators,
        consensus: { voteRelay },
        parameters: { rulesVersion: 2, emptyBlockIntervalMs: 1_000 },
        delayMs: (from, to) => (from === far || to === far ? oneWayMs : 2),
      });
      keepBusy(network, network.at(0));
      network.run(10_000);
      const nearShares = sharesOf(network.at(0), network.at(0));
      const farShares = sharesOf(network.at(0), network.at(4));
      expect(nearShares).toBeGreaterThan(100);
      expect(farShares / nearShares).toBeGreaterThan(0.9);
      expect(farShares).toBeLessThan(network.at(0).height);
      network.checkSafety();
    },
  );

  it("take a pending payment out of the mempool if they merge the reward that it spends", () => {
    const parameters = { rulesVersion: 2, slotReward: 1_000_000n, rewardSlotMs: 2_000 };
    const network = started({ fullNodes: 1, parameters });
    network.until("rewards are paid", () => stateOf(network).rules?.rewardOutputs.length === 4);
    network.untilHeight(network.at(0).height);
    const key = network.keyOf(0);
    const address = keyHashOf(key.publicKey);
    const { store, node } = network.at(4);
    const inputs = (stateOf(network).rules?.rewardOutputs ?? []).filter(
      (at) => toHex(store.utxo(at)?.address ?? new Uint8Array()) === toHex(address),
    );
    const body = {
      version: 1,
      inputs,
      outputs: [{ value: 1_000n, address }],
      payload: new Uint8Array(),
    };
    const signature = key.sign(txSignBytes(network.genesisHash, txidOf(body)));
    const tx = { body, witnesses: [{ publicKey: key.publicKey, signature }] };
    // Past the driver, so that no leader learns of it.
    expect(
      node.mempool.admit(identify(tx), store, { height: network.at(4).height, timestampMs: 0 }).ok,
    ).toBe(true);
    network.run(2_500);
    expect(store.transaction(txidOf(body))).toBeUndefined();
    expect(node.mempool.size).toBe(0);
  });
});

describe("validators that have left, and forge a header for a light client", () => {
  function afterExits(): DriverNetwork {
    const network = started({
      parameters: { rulesVersion: 2, minValidators: 1, setChangesPerEpoch: 3 },
    });
    for (const i of [1, 2, 3]) {
      const exit = requesting(network, i, (at) =>
        exitPayload(network.keyOf(i), network.genesisHash, at),
      );
      network.at(0).node.driver.submit(exit);
    }
    network.untilHeight(12);
    expect(network.at(0).node.chain.validators).toHaveLength(1);
    return network;
  }

  function report(network: DriverNetwork, i: number, header: BlockHeader) {
    const key = network.keyOf(i);
    const { publicKey } = key;
    const vote = {
      type: PRECOMMIT,
      height: header.height,
      round: 0,
      blockHash: blockHashOf(header),
    } as const;
    const signature = key.sign(voteSignBytes(network.genesisHash, vote));
    const payload = encodeMemberRequest({ kind: "report", publicKey, header, round: 0, signature });
    return network.at(0).node.driver.submit(requesting(network, 4 + i, () => payload));
  }

  const headerAt = (network: DriverNetwork, height: number) =>
    network.at(0).store.block(height)?.block.header as BlockHeader;

  it.each([11, 1_000_000])("are convicted for a header of height %i", (height) => {
    const network = afterExits();
    const { genesisHash } = network;
    const keys = [1, 2]
      .map((i) => network.keyOf(i))
      .sort((a, b) => compareBytes(a.publicKey, b.publicKey));
    const validators = keys.map(({ publicKey }) => ({ publicKey, nodeKey: publicKey, power: 1 }));
    const header = {
      ...headerAt(network, 11),
      height,
      validatorsHash: validatorsHashOf(validators),
    };
    const vote = { type: PRECOMMIT, height, round: 0, blockHash: blockHashOf(header) } as const;
    const signatures = keys.map((key) => key.sign(voteSignBytes(genesisHash, vote)));
    const forged = {
      header,
      certificate: { ...vote, signers: [true, true], signatures },
      validators,
    };
    const trusted = { header: headerAt(network, 2), validators: network.set };
    const rules = { genesisHash, verify, latestMs: network.clock.nowMs() };
    expect(judgeLightBlock(trusted, forged, rules)).toEqual({ ok: true, value: "proven" });
    for (const i of [1, 2]) expect(report(network, i, header)).toMatchObject({ ok: true });
    network.until("both are convicted", () => network.at(0).node.chain.ejected.length === 2);
  });

  it("are not convicted for what an honest validator may sign, and the last one stays", () => {
    const network = afterExits();
    const undecided = { ...headerAt(network, 2), round: 7 };
    const ahead = { ...undecided, height: 99, timestampMs: network.clock.nowMs() + 10_000 };
    const forged = { ...undecided, height: 11 };
    expect([
      report(network, 1, undecided),
      report(network, 1, ahead),
      report(network, 0, forged),
    ]).toMatchObject([
      { reason: "the header names the chain's validators of its height" },
      { reason: "the chain has reached neither the header's height nor its time" },
      { reason: "it would leave no validator" },
    ]);
  });
});
