// The backup in the formats of rules version 2 (fixtures/README.md): today's code reads it, and computes the same chain.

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
import { readGenesis } from "../genesis-file.ts";
import { finished } from "../open-chain.ts";

const ARCHIVE = join(import.meta.dirname, "../../../../fixtures/rules-2-backup.tar.gz");

it("opens whole, and its blocks lead from its genesis to its head", async () => {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-stored-backup-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  execFileSync("tar", ["-xzf", ARCHIVE, "-C", folder]);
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
