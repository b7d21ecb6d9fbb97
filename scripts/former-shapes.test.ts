// Exported types whose members differ between releases. The type check of this file is part of the test.

import type { NodeProcess } from "@timecoin/node/devnet/node-process";
import { startInTurn } from "@timecoin/node/devnet/start-in-turn";
import {
  type AddressEntry,
  isConfigured,
  newEntry,
} from "@timecoin/node/peer-links/addresses/address-entry";
import { type RoomPart, StrangerRoom } from "@timecoin/node/peer-links/links/stranger-room";
import { expect, it, vi } from "vitest";

it.each([true, false])(
  "newEntry makes the same entry from isConfigured %s as from a listing",
  (flag) => {
    const address = { id: "ab", host: "peer.invalid", port: 1, text: "ab@peer.invalid:1" };
    const about = { source: "a", group: "b" };
    const entry: AddressEntry = newEntry(address, { ...about, isConfigured: flag });
    expect(entry).toEqual(newEntry(address, { ...about, listing: flag ? { address } : undefined }));
    expect([entry.isConfigured, isConfigured(entry)] satisfies boolean[]).toEqual([flag, flag]);
  },
);

it("a NodeProcess may lack loaded and release, and a program may use them unchecked", async () => {
  const plain: NodeProcess = {
    name: "plain",
    logPath: "",
    pid: undefined,
    exited: new Promise(() => undefined),
    isRunning: () => true,
    kill: () => undefined,
  };
  const held: NodeProcess = { ...plain, loaded: Promise.resolve(), release: vi.fn() };
  await startInTurn(
    ["plain", "held"],
    (name) => (name === "held" ? held : plain),
    new AbortController().signal,
  );
  await held.loaded.then(() => held.release());
  expect(held.release).toHaveBeenCalledTimes(2);
});

it("a RoomPart counts bytes with its method came", () => {
  const giveUp = vi.fn();
  const part: RoomPart = new StrangerRoom().newPart(giveUp);
  part.came(2 ** 30);
  expect(giveUp).toHaveBeenCalledOnce();
});
