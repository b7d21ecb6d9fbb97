import { expect, it } from "vitest";
import { backedUpChain } from "../../test/backed-up-chain.ts";
import { denied, type Gate, memoryBucket } from "../../test/memory-bucket.ts";
import { findChains } from "./chains.ts";
import { Repository } from "./repository.ts";

const { genesisHash, ids, objects } = await backedUpChain();
const repository = new Repository(memoryBucket(objects.first), "", genesisHash);
const { chainId } = (await repository.genesis(ids[0] ?? "")).genesis;
const BELOW_PREFIX = new Map([
  ...[...objects.first].map(([key, bytes]) => [`prefix/${key}`, bytes] as const),
  [`prefix/${"0".repeat(64)}/marks/a`, Buffer.from("a chain without a backup")],
  ["prefix/notes/a", Buffer.from("no chain")],
]);

const find = async (root: string, id: string, gate?: Gate) =>
  (await findChains(memoryBucket(BELOW_PREFIX, gate), root, id)).chains;

it("finds a chain by its id, and only directly below the prefix", async () => {
  expect(await find("prefix/", chainId)).toMatchObject([{ genesisHash, chainId }]);
  expect([await find("prefix/", "other"), await find("", chainId)]).toEqual([[], []]);
});

it("reports a chain whose id cannot be read from any backup", async () => {
  const refusing =
    (part: string): Gate =>
    (_, key) => {
      if (key.includes(part)) throw denied(key);
    };
  expect(await find("prefix/", "other", refusing(ids[1] ?? ""))).toEqual([]);
  expect(await find("prefix/", "other", refusing(genesisHash))).toMatchObject([
    { genesisHash, chainId: undefined },
  ]);
});
