import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { openSigningKey } from "@timecoin/protocol/crypto/keys";
import { publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { CodedError } from "@timecoin/protocol/types/errors";
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { ALL_CRASHES, DiskCrash, MemoryDisk } from "../../../test/memory/memory-disk.ts";
import { MemorySigner } from "../../../test/memory/memory-signer.ts";
import type { DurableSigner, SignRequest, SignStep } from "../../ports.ts";
import { type FileSignerOptions, guardKey, openFileSigner } from "./file-signer.ts";

const seed = (): Uint8Array => new Uint8Array(32).fill(7);
const genesisHash = new Uint8Array(32).fill(1);
const otherGenesis = new Uint8Array(32).fill(2);
const keyPath = "/d/key.json";
const statePath = "/d/sign-state.json";

const diskWithKey = (disk = new MemoryDisk()): MemoryDisk => {
  disk.place(keyPath, new TextEncoder().encode(formatSeed(seed())));
  return disk;
};
const open = (disk: MemoryDisk, options: Partial<FileSignerOptions> = {}) =>
  openFileSigner({ keyPath, statePath, genesisHash, seenHeight: () => 0, disk, ...options });

const request = (height: number, round: number, step: SignStep, text = "a"): SignRequest => ({
  height,
  round,
  step,
  signBytes: new TextEncoder().encode(text),
});
const codeOf = (act: () => unknown): string => {
  try {
    act();
  } catch (error) {
    if (error instanceof CodedError) return error.code;
    throw error;
  }
  throw new Error("nothing was thrown");
};

const signers: readonly [string, () => DurableSigner][] = [
  ["file", () => open(diskWithKey())],
  [
    "memory",
    () => new MemorySigner({ publicKey: new Uint8Array(32), sign: (m) => Uint8Array.from(m) }),
  ],
];
describe.each(signers)("%s signer: the guard", (_, newSigner) => {
  it("after forget(), signs nothing at or below the given or last signed height", () => {
    for (const [given, floor] of [
      [9, 9],
      [3, 5],
    ] as const) {
      const signer = newSigner();
      signer.sign(request(5, 0, 2));
      signer.forget(given);
      expect([signer.last, signer.isLost, signer.minHeight]).toEqual([undefined, true, floor]);
      expect(signer.sign(request(floor, 9, 3))).toMatchObject({ code: "SIGN_REGRESSION" });
      expect(signer.sign(request(5, 0, 2))).toMatchObject({ code: "SIGN_REGRESSION" });
      expect(signer.sign(request(floor + 1, 0, 1)).ok).toBe(true);
      expect([signer.last?.height, signer.isLost]).toEqual([floor + 1, false]);
    }
  });

  it("signs what moves on in height, round or step", () => {
    const signer = newSigner();
    const places: readonly [number, number, SignStep][] = [
      [1, 0, 1],
      [1, 0, 2],
      [1, 0, 3],
      [1, 1, 1],
      [1, 5, 2],
      [2, 0, 1],
    ];
    for (const place of places) expect(signer.sign(request(...place)).ok).toBe(true);
  });

  it("knows what the key signed last", () => {
    const signer = newSigner();
    expect(signer.last).toBeUndefined();
    signer.sign(request(4, 1, 2));
    signer.sign(request(4, 0, 2));
    expect(signer.last).toMatchObject({ height: 4, round: 1, step: 2 });
  });

  it("gives the stored signature for the same bytes again", () => {
    const signer = newSigner();
    expect(signer.sign(request(1, 0, 2))).toEqual(signer.sign(request(1, 0, 2)));
  });

  it("refuses different bytes at the same height, round and step", () => {
    const signer = newSigner();
    signer.sign(request(1, 0, 2, "a"));
    expect(signer.sign(request(1, 0, 2, "b"))).toMatchObject({ ok: false, code: "SIGN_CONFLICT" });
  });

  it.each([
    [4, 9, 3],
    [5, 1, 3],
    [5, 2, 1],
  ] as const)("refuses to go back to %i/%i/%i, also with the same bytes", (h, r, s) => {
    const signer = newSigner();
    signer.sign(request(h, r, s));
    signer.sign(request(5, 2, 2));
    expect(signer.sign(request(h, r, s))).toMatchObject({ ok: false, code: "SIGN_REGRESSION" });
    expect(signer.sign(request(5, 2, 2)).ok).toBe(true);
  });

  it("keeps its own copy of what was signed", () => {
    const signer = newSigner();
    const first = request(1, 0, 2, "a");
    signer.sign(first);
    first.signBytes.fill(0);
    expect(signer.sign(first)).toMatchObject({ ok: false, code: "SIGN_CONFLICT" });
  });
});

describe("file signer", () => {
  it("signs with the key of the file, and the signature verifies", () => {
    const signer = open(diskWithKey());
    expect(signer.publicKey).toEqual(publicKeyOf(seed()));
    const { signBytes } = request(1, 0, 1);
    const result = signer.sign(request(1, 0, 1));
    expect(result.ok && verifySignature(result.signature, signBytes, signer.publicKey)).toBe(true);
  });

  it("remembers over a restart", () => {
    const disk = diskWithKey();
    const first = open(disk).sign(request(3, 1, 2));
    const again = open(disk, { seenHeight: () => 3 });
    expect(again.sign(request(3, 1, 2))).toEqual(first);
    expect(again.sign(request(3, 1, 2, "b"))).toMatchObject({ code: "SIGN_CONFLICT" });
    expect(again.sign(request(3, 1, 1))).toMatchObject({ code: "SIGN_REGRESSION" });
  });

  it("creates a state at the first start", () => {
    const disk = diskWithKey();
    open(disk);
    expect(disk.paths()).toContain(statePath);
    expect(open(disk).sign(request(1, 0, 1)).ok).toBe(true);
  });

  it("refuses to create one if the chain data has the key's signatures, unless given a floor", () => {
    const disk = diskWithKey();
    const seenHeight = () => 50;
    expect(codeOf(() => open(disk, { seenHeight }))).toBe("SIGN_STATE_MISSING");
    expect(codeOf(() => open(disk, { seenHeight, minHeight: 49 }))).toBe("SIGN_STATE_MISSING");
    expect(disk.paths()).not.toContain(statePath);
    const signer = open(disk, { seenHeight, minHeight: 50 });
    expect(signer.sign(request(50, 0, 1))).toMatchObject({ code: "SIGN_REGRESSION" });
    expect(signer.sign(request(51, 0, 1)).ok).toBe(true);
    expect(open(disk, { seenHeight: () => 51 }).minHeight).toBe(50);
  });

  it("refuses a state that ends below what the chain data shows, unless it is given a floor", () => {
    const disk = diskWithKey();
    open(disk).sign(request(9, 0, 2));
    const seenHeight = () => 30;
    expect(codeOf(() => open(disk, { seenHeight }))).toBe("SIGN_STATE_OLD");
    const signer = open(disk, { seenHeight, minHeight: 30 });
    expect(signer.sign(request(30, 0, 3))).toMatchObject({ code: "SIGN_REGRESSION" });
    expect(signer.sign(request(31, 0, 1)).ok).toBe(true);
  });

  it("accepts a lost state beside older signatures, because SignHold holds it", () => {
    const disk = diskWithKey();
    open(disk);
    expect(open(disk, { seenHeight: () => 30 }).last).toBeUndefined();
  });

  it("knows after a restart that it has forgotten, and is not refused beside later signatures", () => {
    const disk = diskWithKey();
    const signer = open(disk);
    signer.sign(request(9, 0, 2));
    signer.forget(20);
    const again = open(disk, { seenHeight: () => 30 });
    expect([again.last, again.isLost, again.minHeight]).toEqual([undefined, true, 20]);
    expect(again.sign(request(20, 0, 3))).toMatchObject({ code: "SIGN_REGRESSION" });
  });

  it("keeps the floor when a later start does not name it, and never lowers it", () => {
    const disk = diskWithKey();
    open(disk, { minHeight: 50 });
    expect(open(disk).sign(request(50, 0, 1))).toMatchObject({ code: "SIGN_REGRESSION" });
    const lower = open(disk, { minHeight: 10 }).sign(request(20, 0, 1));
    expect(lower).toMatchObject({ code: "SIGN_REGRESSION" });
    const raised = open(disk, { minHeight: 60 }).sign(request(55, 0, 1));
    expect(raised).toMatchObject({ code: "SIGN_REGRESSION" });
    expect(open(disk).sign(request(60, 0, 1))).toMatchObject({ code: "SIGN_REGRESSION" });
  });

  it("starts a new state under another genesis, and restores the old one on returning", () => {
    const disk = diskWithKey();
    open(disk).sign(request(9, 0, 2));
    const seen = { genesisHash: otherGenesis, seenHeight: () => 7 };
    expect(codeOf(() => open(disk, seen))).toBe("SIGN_STATE_MISSING");
    const other = open(disk, { genesisHash: otherGenesis });
    expect(other.last).toBeUndefined();
    expect(other.sign(request(1, 0, 2)).ok).toBe(true);
    expect(codeOf(() => open(disk, { seenHeight: () => 10 }))).toBe("SIGN_STATE_OLD");
    const back = open(disk, { seenHeight: () => 9 });
    expect(back.last).toMatchObject({ height: 9 });
    expect(back.sign(request(9, 0, 2, "b"))).toMatchObject({ code: "SIGN_CONFLICT" });
  });

  it("does not sign beside the state of another key without a floor", () => {
    const disk = diskWithKey();
    open(disk).sign(request(9, 0, 2));
    const otherKey = new Uint8Array(32).fill(8);
    disk.place(keyPath, new TextEncoder().encode(formatSeed(otherKey)));
    expect(codeOf(() => open(disk))).toBe("SIGN_STATE_MISSING");
    expect(open(disk, { minHeight: 9 }).sign(request(10, 0, 1)).ok).toBe(true);
  });

  it("starts as lost beside the state of another key that has never signed here", () => {
    const disk = diskWithKey();
    open(disk).beginAsNew();
    disk.place(keyPath, new TextEncoder().encode(formatSeed(new Uint8Array(32).fill(8))));
    expect(open(disk).isLost).toBe(true);
  });

  it("starts as lost there even if the blocks that the other key followed have its signatures", () => {
    const disk = diskWithKey();
    open(disk);
    disk.place(keyPath, new TextEncoder().encode(formatSeed(new Uint8Array(32).fill(8))));
    expect(open(disk, { seenHeight: () => 40 })).toMatchObject({ isLost: true, minHeight: 40 });
  });

  it("starts a new state for the key that replaced the old one on chain", () => {
    const disk = diskWithKey();
    open(disk).sign(request(9, 0, 2));
    const formerKey = () => publicKeyOf(seed());
    disk.place(keyPath, new TextEncoder().encode(formatSeed(new Uint8Array(32).fill(8))));
    const next = open(disk, { formerKey });
    expect(next.isLost).toBe(false);
    expect(next.sign(request(12, 0, 2)).ok).toBe(true);
    expect(codeOf(() => open(disk, { formerKey, seenHeight: () => 13 }))).toBe("SIGN_STATE_OLD");
    disk.place(keyPath, new TextEncoder().encode(formatSeed(seed())));
    expect(open(disk).last).toMatchObject({ height: 9 });
  });

  it.each([
    ["the old key's state was lost", 9, {}],
    ["the old key's state is of another chain", undefined, { genesisHash: new Uint8Array(32) }],
    ["the chain data shows a signature of it", undefined, { seenHeight: () => 12, minHeight: 12 }],
  ])("treats a new key as lost if %s", (_case, forgotten, options) => {
    const disk = diskWithKey();
    const old = open(disk);
    old.sign(request(9, 0, 2));
    if (forgotten !== undefined) old.forget(forgotten);
    disk.place(keyPath, new TextEncoder().encode(formatSeed(new Uint8Array(32).fill(8))));
    expect(open(disk, { formerKey: () => old.publicKey, ...options }).isLost).toBe(true);
  });

  it("remembers that a key is new, and forgets no signature for it", () => {
    const disk = diskWithKey();
    const signer = open(disk);
    expect(signer.isLost).toBe(true);
    signer.beginAsNew();
    const again = open(disk);
    expect(again.isLost).toBe(false);
    again.sign(request(9, 0, 2));
    again.beginAsNew();
    expect(open(disk).last).toMatchObject({ height: 9 });
  });

  describe("whose state is damaged", () => {
    const disk = diskWithKey();
    open(disk).sign(request(9, 0, 2));
    const intact = disk.read(statePath) ?? new Uint8Array(0);
    const half = intact.length / 2;
    const textBytes = new TextDecoder().decode(intact).indexOf("}\n") + 1;
    const key = openSigningKey(seed());
    const reopen = () => guardKey(key, { statePath, genesisHash, seenHeight: () => 9, disk });
    const damagedAt = (...places: readonly number[]): Uint8Array => {
      const damaged = Uint8Array.from(intact);
      for (const at of places) damaged[at] = (damaged[at] ?? 0) ^ 0x01;
      return damaged;
    };

    it("in one copy continues with the other, whichever byte it is, and repairs it", () => {
      for (let at = 0; at < 2 * textBytes; at++) {
        disk.place(statePath, damagedAt(at < textBytes ? at : half + at - textBytes));
        expect(reopen().sign(request(9, 0, 2, "b"))).toMatchObject({ code: "SIGN_CONFLICT" });
        expect(disk.read(statePath)).toEqual(intact);
      }
    });

    it("in both copies refuses to start, as does a file truncated in the first", () => {
      for (let at = 0; at < textBytes; at++) {
        disk.place(statePath, damagedAt(at, half + textBytes - 1 - at));
        expect(codeOf(reopen)).toBe("SIGN_STATE_DAMAGED");
        disk.place(statePath, intact.subarray(0, at));
        expect(codeOf(reopen)).toBe("SIGN_STATE_DAMAGED");
      }
    });

    it("only in appearance, being the single copy of version 0.1, reads it", () => {
      disk.place(statePath, intact.subarray(0, textBytes + 1));
      expect(reopen().sign(request(9, 0, 2, "b"))).toMatchObject({ code: "SIGN_CONFLICT" });
      expect(disk.read(statePath)).toEqual(intact);
    });
  });

  it("signs nothing after a disk error, until it is opened again", () => {
    const disk = diskWithKey();
    const signer = open(disk);
    disk.fill(true);
    expect(codeOf(() => signer.sign(request(1, 0, 1)))).toBe("SIGN_DISK");
    disk.fill(false);
    expect(codeOf(() => signer.sign(request(1, 0, 2)))).toBe("SIGN_DISK");
    expect(open(disk).sign(request(1, 0, 1)).ok).toBe(true);
  });

  it("never shows the seed in an error", () => {
    const disk = diskWithKey();
    const text = new TextDecoder().decode(disk.read(keyPath)).replace('"type"', '"tipe"');
    disk.place(keyPath, new TextEncoder().encode(text));
    try {
      open(disk);
      throw new Error("opened");
    } catch (error) {
      expect(error).toMatchObject({ code: "KEY_FILE_DAMAGED" });
      expect(String(error)).not.toContain(toHex(seed()));
    }
  });

  it("names a missing key file", () => {
    expect(codeOf(() => open(new MemoryDisk()))).toBe("KEY_FILE_UNREADABLE");
  });
});

describe("file signer on a real disk", () => {
  const root = mkdtempSync(join(tmpdir(), "timecoin-signer-"));
  afterAll(() => rmSync(root, { recursive: true }));

  it("writes the state for its owner alone and leaves no other file", () => {
    const paths = { keyPath: join(root, "key.json"), statePath: join(root, "state.json") };
    writeFileSync(paths.keyPath, formatSeed(seed()));
    const signer = openFileSigner({ ...paths, genesisHash, seenHeight: () => 0 });
    for (let height = 1; height <= 20; height++) signer.sign(request(height, 0, 2));
    signer.close();
    expect(readdirSync(root).toSorted()).toEqual(["key.json", "state.json"]);
    expect(statSync(paths.statePath).mode & 0o777).toBe(0o600);
    expect(readFileSync(paths.statePath, "utf8")).not.toContain(toHex(seed()));
    const again = openFileSigner({ ...paths, genesisHash, seenHeight: () => 20 });
    expect(again.sign(request(20, 0, 1))).toMatchObject({ code: "SIGN_REGRESSION" });
  });
});

// The guarantee: however often it crashes, at whatever operation, and whatever unsynced data
// survives, no two different byte strings are ever signed and released for one height, round and
// step.
describe("crashes while signing", () => {
  const steps = fc.array(
    fc.record({
      height: fc.integer({ min: 1, max: 3 }),
      round: fc.integer({ min: 0, max: 1 }),
      step: fc.constantFrom<SignStep>(1, 2, 3),
      text: fc.constantFrom("a", "b"),
      // Operations of one signature: write and sync of each copy, and past them.
      dieIn: fc.option(fc.integer({ min: 0, max: 4 })),
      keeps: fc.constantFrom(...ALL_CRASHES),
    }),
    { minLength: 2, maxLength: 25 },
  );

  // One key for all runs: guarded memory is scarce, and the state is what is tested.
  const key = openSigningKey(seed());
  const reopen = (disk: MemoryDisk) =>
    guardKey(key, { statePath, genesisHash, seenHeight: () => 0, disk });

  const neverTwo = (newDisk: () => MemoryDisk) =>
    fc.property(steps, (script) => {
      const disk = newDisk();
      const released = new Map<string, string>();
      let signer = reopen(disk);
      for (const { height, round, step, text, dieIn, keeps } of script) {
        if (dieIn !== null) disk.dieBefore(disk.operations + dieIn);
        try {
          const result = signer.sign(request(height, round, step, text));
          const place = `${height}/${round}/${step}`;
          if (result.ok) {
            expect(released.get(place) ?? text).toBe(text);
            released.set(place, text);
          }
        } catch (error) {
          if (!(error instanceof CodedError && error.cause instanceof DiskCrash)) throw error;
        }
        if (dieIn === null) continue;
        disk.crash(keeps);
        signer = reopen(disk);
      }
    });

  it("never release two signatures for one height, round and step", async () => {
    await fc.assert(
      neverTwo(() => new MemoryDisk()),
      { numRuns: 1_000 },
    );
  });

  it("would be caught doing so without the sync of the file or the directory", async () => {
    class PretendingDisk extends MemoryDisk {
      override sync(): void {}
    }
    class NamelessDisk extends MemoryDisk {
      override syncDirectory(): void {}
    }
    for (const newDisk of [() => new PretendingDisk(), () => new NamelessDisk()]) {
      // Lost names and torn contents may also keep the signer from opening, which is a failure, too.
      await expect(fc.assert(neverTwo(newDisk), { numRuns: 1_000 })).rejects.toThrow(
        "Property failed",
      );
    }
  });
});
