// Validators join and leave a chain of whole nodes that goes on meanwhile (docs/design/ledger.md#membership).

import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { quorumPower } from "@timecoin/protocol/crypto/certificate";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { openSigningKey, type SigningKey } from "@timecoin/protocol/crypto/keys";
import {
  exitPayload,
  readyPayload,
  registerPayload,
  rotatePayload,
} from "@timecoin/protocol/crypto/member-request";
import { nodeIdOf, publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { doubleSigned, walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import {
  type CertifiedBlock,
  type Height,
  type OutPoint,
  PRECOMMIT,
} from "@timecoin/protocol/types/chain";
import { NEVER } from "@timecoin/protocol/types/validator-state";
import { describe, expect, it } from "vitest";
import { DriverNetwork, type DriverNetworkOptions, nodeSeed } from "../../test/driver-network.ts";
import type { TestNode } from "../../test/driver-node.ts";
import { keepBusy, spend } from "../../test/faulty-validators.ts";
import { MemorySigner } from "../../test/memory/memory-signer.ts";

const BOND = 1_000_000n;
const FEE = 20_000n;
const OTHER = new Uint8Array(32).fill(0xee);

/** A running chain of four, and a fifth node with a validator key of its own and no sign state. */
function networkWithJoiner(options: DriverNetworkOptions = {}) {
  const network = new DriverNetwork(options);
  const key = openSigningKey(new Uint8Array(32).fill(77));
  const index = network.nodes.length;
  const joiner = network.addWithKey("joiner", key);
  joiner.wipe();
  return { network, joiner, key, nodeKey: openSigningKey(nodeSeed(index)) };
}

type World = ReturnType<typeof networkWithJoiner>;

/** Spends a coin of the wallet to itself, with a request in the payload. */
function send(
  { network }: Pick<World, "network">,
  wallet: number,
  payloadFor: (firstInput: OutPoint) => Uint8Array,
  locked = 0n,
) {
  const coin = network.coinOf(wallet);
  const tx = spend(network, wallet, [coin], {
    fee: locked + FEE,
    payload: payloadFor(coin.outPoint),
  });
  return network.at(0).node.driver.submit(tx);
}

const register = ({ network, key, nodeKey }: World) =>
  send(
    { network },
    0,
    (firstInput) =>
      registerPayload(key, nodeKey, {
        genesisHash: network.genesisHash,
        firstInput,
        owner: walletOf(7).address,
      }),
    BOND,
  );

const ready = ({ network, key }: World) =>
  send({ network }, 1, (firstInput) => {
    const { blockHash } = network.at(0).node.chain.head;
    return readyPayload(key, { genesisHash: network.genesisHash, firstInput, blockHash });
  });

const exit = ({ network }: Pick<World, "network">, key: SigningKey, wallet = 2) =>
  send({ network }, wallet, (firstInput) => exitPayload(key, network.genesisHash, firstInput));

const intervalOf = (node: TestNode, key: SigningKey) =>
  node.store
    .head()
    ?.validatorState.members.find(
      ({ validator }) => validator.publicKey.join() === key.publicKey.join(),
    );

/** Heights that a node signed. */
const heightsOf = (network: DriverNetwork, name: string): Height[] =>
  network.signed.flatMap((place) => {
    const [by, height] = place.split("/");
    return by === name ? [Number(height)] : [];
  });

function joined(world: World): Height {
  const { network, key } = world;
  expect(register(world)).toMatchObject({ ok: true });
  network.until("it is registered", () => intervalOf(network.at(0), key) !== undefined);
  expect(ready(world)).toMatchObject({ ok: true });
  network.until("it is ready", () => intervalOf(network.at(0), key)?.from !== NEVER);
  return intervalOf(network.at(0), key)?.from ?? NEVER;
}

/** A chain whose first validator has asked for another key. `successor` is its node with that key, not started. */
function rotated() {
  const network = new DriverNetwork();
  const next = openSigningKey(new Uint8Array(32).fill(80));
  const successor = network.addWithKey("successor", next, 0);
  network.start(...network.nodes.filter((node) => node !== successor));
  network.untilHeight(3);
  const old = network.keyOf(0);
  const { genesisHash } = network;
  const sent = send({ network }, 0, (firstInput) =>
    rotatePayload(old, next, { genesisHash, firstInput }),
  );
  expect(sent).toMatchObject({ ok: true });
  network.until("the new key is known", () => intervalOf(network.at(1), next) !== undefined);
  const from = intervalOf(network.at(1), next)?.former?.until ?? NEVER;
  return { network, old, next, successor, from };
}

describe("a validator that joins", () => {
  it("signs from its first height on, though it has no sign state, and leaves again", () => {
    const world = networkWithJoiner();
    const { network, joiner, key } = world;
    network.start();
    network.untilHeight(3);
    const from = joined(world);
    network.untilHeight(from + 3);
    expect(Math.min(...heightsOf(network, "joiner"))).toBe(from);
    expect(network.at(0).node.chain.validators).toHaveLength(5);
    // One change in an epoch: the exit waits for the next one.
    expect(exit(world, key)).toMatchObject({ ok: false, code: "TX_MEMBERSHIP" });
    network.untilHeight(61);
    expect(exit(world, key)).toMatchObject({ ok: true });
    network.until("it leaves", () => intervalOf(network.at(0), key)?.until !== NEVER);
    const until = intervalOf(network.at(0), key)?.until ?? NEVER;
    network.untilHeight(until + 5);
    expect(Math.max(...heightsOf(network, "joiner"))).toBe(until - 1);
    expect(network.at(0).node.chain.validators).toHaveLength(4);
    expect(joiner.height).toBeGreaterThanOrEqual(until + 5);
    network.checkSafety();
  });

  it("is needed at once if one of the others is silent", () => {
    const world = networkWithJoiner();
    const { network } = world;
    network.start();
    network.untilHeight(3);
    network.at(3).crash();
    const from = joined(world);
    // Five validators need four.
    network.untilHeight(from + 5);
    expect(heightsOf(network, "joiner")).toContain(from);
    network.checkSafety();
  });

  it("stops the chain if it dies after `ready` beside a silent one, until it is back", () => {
    const world = networkWithJoiner();
    const { network, joiner } = world;
    network.start();
    network.untilHeight(3);
    network.at(3).crash();
    const from = joined(world);
    network.untilHeight(from - 2, joiner);
    joiner.crash();
    network.run(20_000);
    expect(network.at(0).height).toBe(from - 1);
    expect(heightsOf(network, "joiner")).toEqual([]);
    joiner.start();
    network.untilHeight(from + 5);
    network.checkSafety();
  });

  it("does not sign its first height again after it has lost its disk in it", () => {
    const world = networkWithJoiner();
    const { network, joiner } = world;
    network.start();
    network.untilHeight(3);
    network.at(3).crash();
    const from = joined(world);
    network.until("it has voted", () => heightsOf(network, "joiner").length > 0);
    joiner.crash();
    const before = heightsOf(network, "joiner");
    joiner.wipe();
    joiner.start();
    network.run(20_000);
    expect(joiner.height).toBe(from - 1);
    expect(heightsOf(network, "joiner")).toEqual(before);
  });

  it("is not taken for new if it loses its disk together with a quorum of the genesis", () => {
    const world = networkWithJoiner();
    const { network, joiner } = world;
    network.start();
    network.untilHeight(3);
    joined(world);
    network.run(15_000);
    for (const node of network.nodes) node.crash();
    const wiped = [network.at(0), network.at(1), network.at(2), joiner];
    for (const node of wiped) node.wipe();
    network.start(...wiped);
    network.run(5_000);
    expect(joiner.signer?.isLost).toBe(true);
  });

  it("does not stop the chain if its node never ran, and is refused if it is not registered", () => {
    const world = networkWithJoiner();
    const { network, joiner, key } = world;
    network.start(...network.nodes.filter((node) => node !== joiner));
    network.untilHeight(3);
    expect(exit(world, key)).toMatchObject({ ok: false, code: "TX_MEMBERSHIP" });
    register(world);
    network.untilHeight(20);
    expect(network.at(0).node.chain.validators).toHaveLength(4);
    network.checkSafety();
  });

  it("changes its key: the old one signs up to the height before the new one begins", () => {
    const { network, successor, from } = rotated();
    network.untilHeight(from + 1);
    expect(Math.max(...heightsOf(network, "v0"))).toBe(from - 1);
    // The node starts again with the new key, and an empty memory of it.
    network.at(0).crash();
    successor.start();
    network.until("the new key signs", () => heightsOf(network, successor.name).length > 0);
    network.untilHeight(network.at(1).height + 5);
    expect(Math.min(...heightsOf(network, successor.name))).toBeGreaterThanOrEqual(from);
    expect(network.at(1).node.chain.validators).toHaveLength(4);
    network.checkSafety();
  });

  it("gets its bond back once nothing can convict it any more", () => {
    const world = networkWithJoiner({ parameters: { maxEvidenceAgeBlocks: 12 } });
    const { network, key } = world;
    network.start();
    network.untilHeight(2);
    register(world);
    network.until("it is registered", () => intervalOf(network.at(0), key) !== undefined);
    const before = network.at(0).store.balanceOf(walletOf(7).address);
    expect(exit(world, key)).toMatchObject({ ok: true });
    network.until("it leaves", () => intervalOf(network.at(0), key)?.until !== NEVER);
    const until = intervalOf(network.at(0), key)?.until ?? NEVER;
    network.until("its bond is free", () => intervalOf(network.at(0), key) === undefined);
    expect(network.at(0).height).toBe(until + 12);
    expect(network.at(0).store.balanceOf(walletOf(7).address)).toBe(before + BOND);
    // Both keys have had their time.
    expect(register(world)).toMatchObject({ ok: false, code: "TX_MEMBERSHIP" });
    network.checkSafety();
  });
});

describe("a validator that joins a busy chain from 60 ms away", () => {
  function joinedFromAfar(validators: number) {
    const far = nodeIdOf(publicKeyOf(nodeSeed(validators)));
    const world = networkWithJoiner({
      validators,
      parameters: { feePermille: 0, emptyBlockIntervalMs: 1_000 },
      delayMs: (from, to) => (from === far || to === far ? 60 : 2),
    });
    const { network, joiner } = world;
    network.start(...network.nodes.slice(0, validators));
    network.untilHeight(2);
    keepBusy(network, network.at(0));
    network.run(300);
    joiner.start();
    network.run(1_000);
    const from = joined(world);
    network.untilHeight(from - 1, network.at(validators - 1));
    return { ...world, from };
  }

  it.each([
    ["of one validator", 1],
    ["of four validators, one of which then crashes", 4],
  ])("votes from its first height on, in a chain %s", (_, validators) => {
    const { network, from } = joinedFromAfar(validators);
    if (validators === 4) network.at(3).crash();
    network.untilHeight(from + 5);
    expect(Math.min(...heightsOf(network, "joiner"))).toBe(from);
    network.checkSafety();
  });

  it("is not taken for new after it has voted and lost its disk, and votes again later", () => {
    const { network, joiner } = joinedFromAfar(4);
    network.until("it has voted", () => heightsOf(network, "joiner").length > 0);
    joiner.crash();
    const before = heightsOf(network, "joiner");
    joiner.wipe();
    joiner.start();
    network.until("it votes again", () => heightsOf(network, "joiner").length > before.length);
    const [again] = heightsOf(network, "joiner").slice(before.length);
    expect(again).toBeGreaterThan(Math.max(...before) + 10);
    network.checkSafety();
  });
});

describe("a node with both keys, at the new key's first height", () => {
  it.each([
    ["signs where its disk is its own", false],
    ["waits where its disk is an older copy, in which the next key is new", true],
  ])("%s", (_case, isRestored) => {
    const { network, next, from } = rotated();
    network.at(3).crash();
    network.untilHeight(from - 1, network.at(0), network.at(1), network.at(2));
    const node = network.at(0);
    node.crash();
    if (isRestored) node.wipe("new");
    const sign = (message: Uint8Array) => next.sign(message);
    const nextSigner = new MemorySigner({ publicKey: next.publicKey, sign, isLost: false });
    node.around = (ports) => ({ ...ports, nextSigner });
    node.start();
    network.run(5_000);
    expect([nextSigner.isLost, nextSigner.last === undefined]).toEqual([isRestored, isRestored]);
  });
});

describe("a twin with the old key", () => {
  it("has no vote from the new key's first height on", () => {
    const { network, old, next, successor, from } = rotated();
    network.at(3).crash();
    network.run(20_000);
    // The node with the old key runs, and two others are not a quorum with it.
    expect(network.at(1).height).toBe(from - 1);
    network.at(0).crash();
    const twin = network.loosePeer(0);
    network.until("the twin is linked", () => twin.links.length === 2);
    const validatorIndex = network
      .at(1)
      .node.chain.validators.findIndex(
        ({ publicKey }) => publicKey.join() === next.publicKey.join(),
      );
    const body = { type: PRECOMMIT, height: from, round: 0, blockHash: OTHER } as const;
    const signature = old.sign(voteSignBytes(network.genesisHash, body));
    twin.send(network.at(1), { type: "vote", vote: { ...body, validatorIndex, signature } });
    network.run(10);
    expect(twin.links.map(({ id }) => id)).toEqual([network.at(2).options.id]);
    twin.stop();
    // The twin had the validator's node key, which is banned for a minute.
    network.run(60_000);
    successor.start();
    network.untilHeight(from + 3);
    network.checkSafety();
  });

  it("convicts the validator by its last height, and not by a later one", () => {
    const { network, old, next, from } = rotated();
    network.untilHeight(from + 1);
    const twin = network.loosePeer();
    network.until("the twin is linked", () => twin.links.length === 4);
    const convictedBy = (height: Height): number | undefined => {
      const place = { kind: "doublePrevote", height, round: 0 } as const;
      const evidence = doubleSigned(old, place, network.genesisHash);
      twin.send(network.at(1), { type: "evidence", evidence });
      network.untilHeight(network.at(1).height + 8, network.at(1));
      return intervalOf(network.at(1), next)?.convictedAt;
    };
    expect(convictedBy(from)).toBe(0);
    expect(convictedBy(from - 1)).toBeGreaterThan(from);
    expect(network.at(1).node.chain.validators).toHaveLength(3);
    network.checkSafety();
  });
});

describe("a quorum of block 2 that signs another block 2", () => {
  const AGE = 30;

  it.each([
    ["stops a node if more than f of the present set are in it", { leaving: [1], head: 10 }, 1, 0],
    [
      "raises an alarm if only f of the present set are in it",
      { leaving: [1, 2, 3, 4, 5, 6], head: 10, of: 10 },
      0,
      1,
    ],
    ["raises an alarm if all of them have left", { leaving: [1, 2, 3], head: AGE }, 0, 1],
    [
      "is ignored once the state may have forgotten them",
      { leaving: [1, 2, 3], head: AGE + 2 },
      0,
      0,
    ],
  ])(
    "%s",
    (_case, {
      leaving,
      head,
      of = 4,
    }: { leaving: number[]; head: number; of?: number }, forks, alarms) => {
      const network = new DriverNetwork({
        validators: of,
        parameters: { minValidators: 1, setChangesPerEpoch: 6, maxEvidenceAgeBlocks: AGE },
      });
      const node = network.at(0);
      network.start();
      network.untilHeight(3);
      for (const index of leaving)
        expect(exit({ network }, network.keyOf(index), index)).toMatchObject({ ok: true });
      const peer = network.loosePeer();
      network.untilHeight(head);
      expect(node.node.chain.validators).toHaveLength(of - leaving.length);
      const { block } = node.store.block(2) as CertifiedBlock;
      const header = { ...block.header, timestampMs: block.header.timestampMs + 1 };
      const body = {
        type: PRECOMMIT,
        height: 2,
        round: 0,
        blockHash: blockHashOf(header),
      } as const;
      const votes = Array.from({ length: quorumPower(of) }, (_, i) => network.voteOf(i + 1, body));
      votes.sort((a, b) => a.validatorIndex - b.validatorIndex);
      const signers = network.set.map((_, at) => votes.some((vote) => vote.validatorIndex === at));
      const signatures = votes.map(({ signature }) => signature);
      const blocks = [
        { block: { ...block, header }, certificate: { ...body, signers, signatures } },
      ];
      peer.send(node, { type: "status", status: { ...body, baseHeight: 1 } });
      network.run(10);
      for (const message of peer.heard) {
        if (message.type !== "getBlocks") continue;
        peer.send(node, { type: "blocks", requestId: message.request.requestId, blocks });
      }
      network.run(2_000);
      expect(node.forks).toHaveLength(forks);
      expect(node.height > head + 2).toBe(forks === 0);
      expect(node.metrics.value("fork_claims_total", { result: "departed" })).toBe(alarms);
      const logged = node.log.filter(({ message }) => message.startsWith("former validator keys"));
      expect(logged).toHaveLength(alarms);
    },
  );
});
