// Validators join and leave a chain of whole nodes that goes on meanwhile (docs/adr/0032).

import { describe, expect, it } from "vitest";
import { DriverNetwork, type DriverNetworkOptions, nodeSeed } from "../../test/driver-network.ts";
import type { TestNode } from "../../test/driver-node.ts";
import { walletOf } from "../../test/ledger-fixtures.ts";
import { txSignBytes } from "../codec/sign-bytes.ts";
import { txidOf } from "../crypto/ids.ts";
import { openSigningKey, type SigningKey } from "../crypto/keys.ts";
import {
  exitPayload,
  readyPayload,
  registerPayload,
  rotatePayload,
} from "../crypto/member-request.ts";
import type { Height, OutPoint } from "../types/chain.ts";
import { NEVER } from "../types/validator-state.ts";

const BOND = 1_000_000n;
const FEE = 20_000n;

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
  const { key, address } = walletOf(wallet);
  const { outPoint, value } = network.coinOf(wallet);
  const outputs = [{ value: value - locked - FEE, address }];
  const body = { version: 1, inputs: [outPoint], outputs, payload: payloadFor(outPoint) };
  const signature = key.sign(txSignBytes(network.genesisHash, txidOf(body)));
  const witnesses = [{ publicKey: key.publicKey, signature }];
  return network.at(0).node.driver.submit({ body, witnesses });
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

const exit = ({ network }: Pick<World, "network">, key: SigningKey) =>
  send({ network }, 2, (firstInput) => exitPayload(key, network.genesisHash, firstInput));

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

  it("is needed at once where one of the others is silent", () => {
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

  it("does not stop the chain where its node never ran, and is refused where it is not registered", () => {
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
