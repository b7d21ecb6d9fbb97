// Two of four validators lose their disks in the middle of a height. An administrator lets one of them sign again.

import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";
import { MemorySigner } from "../../../test/memory/memory-signer.ts";
import { seenSigning } from "../../daemon/keys/seen-signing.ts";

// A height has nine signatures. The released validator leads the first of these two heights.
const MOMENTS = Array.from({ length: 18 }, (_, i) => 10 + i);

it.each(MOMENTS)("ejects nobody if the disks are lost after %i signatures", (count) => {
  const network = new DriverNetwork();
  network.start();
  network.untilHeight(2);
  const total = network.signed.length + count;
  network.until("the loss", () => network.signed.length >= total);
  const [released, waiting, survivor] = [network.at(0), network.at(1), network.at(2)];
  for (const node of [released, waiting]) node.crash();
  for (const node of [released, waiting]) node.wipe();
  network.run(2_000);
  network.start(released, waiting);
  network.run(5_000);
  released.crash();

  // These are the check and the result of `timed init --signed-up-to`.
  const { store, wal, height: signedUpTo } = released;
  const key = network.keyOf(0);
  const { publicKey } = key;
  const { genesisHash } = network;
  const seen = seenSigning({ publicKey, genesisHash, store, wal, lastBlocks: 10, signedUpTo });
  expect(seen).toBeLessThanOrEqual(signedUpTo);
  const sign = (bytes: Uint8Array) => key.sign(bytes);
  released.signer = new MemorySigner({ publicKey, sign, minHeight: signedUpTo });

  released.start();
  network.untilHeight(signedUpTo + 5);
  expect(survivor.node.chain.validators).toHaveLength(4);
});
