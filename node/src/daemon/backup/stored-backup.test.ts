// The backups in the formats of rules versions 2 to 4 (fixtures/README.md): today's code reads them, and computes the
// same chains.

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { toHex } from "@timecoin/protocol/codec/hex";
import { verifySignature as verify } from "@timecoin/protocol/crypto/verify/verify";
import { genesisState, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { applyBlock } from "@timecoin/protocol/ledger/apply-block";
import { OverlayView } from "@timecoin/protocol/ledger/overlay-view";
import { outPointText } from "@timecoin/protocol/ledger/utxo-view";
import { invariant, orThrow } from "@timecoin/protocol/types/errors";
import { expect, it, onTestFinished } from "vitest";
import { openLevelStore } from "../../adapters/level-store/open.ts";
import { openDatabase, readRecord } from "../../adapters/level-store/reads.ts";
import { KEYS, VersionRecord } from "../../adapters/level-store/records.ts";
import { readGenesis } from "../genesis-file.ts";
import { finished } from "../open-chain.ts";
import { restoreChain } from "./chain-copy.ts";

const FIXTURES = join(import.meta.dirname, "../../../../fixtures");

function unpack(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-stored-backup-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  execFileSync("tar", ["-xzf", join(FIXTURES, `${name}.tar.gz`), "-C", folder]);
  return folder;
}

async function formatOf(directory: string): Promise<number | undefined> {
  const db = await openDatabase(directory);
  const record = readRecord(db, KEYS.version, VersionRecord);
  await db.close();
  return record?.version;
}

/** Checks that the backup opens whole, and that its blocks lead from its genesis to its head. */
async function replay(folder: string) {
  const { genesis, genesisHash } = readGenesis(join(folder, "genesis.json")).choose(undefined);
  const directory = join(folder, "chain");
  const store = await openLevelStore({
    directory,
    genesisHash,
    audit: "full",
    refusesDamage: true,
  });
  const rules = { params: ledgerParamsOf(genesis, genesisHash), verify };
  const start = genesisState(genesis, genesisHash);
  const view = new OverlayView({
    utxo: (at) => start.utxos.find(({ outPoint }) => outPointText(outPoint) === outPointText(at)),
  });
  let { head } = start;
  let latePrecommits = 0;
  while (head.height < (store.head()?.height ?? 0)) {
    const block = store.block(head.height + 1)?.block;
    invariant(block !== undefined, "the backup has every block");
    const applied = orThrow(applyBlock({ view, head, block }, rules));
    view.apply(applied);
    head = applied.head;
    latePrecommits += block.latePrecommits?.length ?? 0;
  }
  expect(store.head()).toEqual(head);
  await finished((done) => store.close(done));
  return { head, latePrecommits };
}

it("of rules version 2 has a vote, merged rewards and late precommits", async () => {
  const { head, latePrecommits } = await replay(unpack("rules-2-backup"));
  expect(toHex(head.blockHash)).toBe(
    "12e017f7f3d5cdd5d3e3e444073a90a266d00bc954e722b6b961ed8233dacbc2",
  );
  expect(latePrecommits).toBeGreaterThan(0);
  expect(head.validatorState.rules).toMatchObject({
    active: { version: 2, parameters: { minFee: 2_000n } },
    approvals: [{ change: { parameters: { maxSilentBlocks: 1_000n } } }],
    rewardOutputs: { length: 4 },
  });
});

it("of rules version 4 has format 10", async () => {
  const backup = join(unpack("rules-4-backup"), "backup");
  const { head } = await replay(backup);
  expect(toHex(head.blockHash)).toBe(
    "100376a6dc824e9e999568cae4056f4fd8ed4f71903420c2b4e4e9f35bdbbe06",
  );
  expect(await formatOf(join(backup, "chain"))).toBe(10);
});

it.each([
  ["two-certificates", 8],
  ["backup", 9],
])("%s of rules version 3 and format %i is restored whole", async (name, format) => {
  const folder = unpack("rules-3-backup");
  const [backup, dataDir] = [join(folder, name), join(folder, "data")];
  const { head } = await replay(backup);
  expect(toHex(head.blockHash)).toBe(
    "6070001670ddf76ba4f8487025dd77e89341fd897bb2334e89196c85801f8585",
  );
  const removal = { change: { kind: "remove" } };
  expect(head.validatorState.rules?.memberApprovals).toMatchObject([removal, removal]);
  await restoreChain({ dataDir, backup, genesisFile: join(backup, "genesis.json") });
  const formats = [await formatOf(join(backup, "chain")), await formatOf(join(dataDir, "chain"))];
  expect(formats).toEqual([format, 9]);
});
