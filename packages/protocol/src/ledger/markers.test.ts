import { expect, it } from "vitest";
import {
  checkedOf,
  ledgerWorld,
  payOnce,
  sampleGenesis,
  VALIDATORS,
} from "../../test/ledger-fixtures.ts";
import { applyBlock } from "./apply-block.ts";
import { buildBlock } from "./build-block.ts";
import { countMarkers } from "./markers.ts";
import { OverlayView } from "./overlay-view.ts";

it("pays one of two attempts", () => {
  const { head, utxos, rules } = ledgerWorld(sampleGenesis(8, { rulesVersion: 4 }));
  const view = new OverlayView({ utxo: () => undefined });
  view.apply({ created: utxos, spent: [] });
  const choice = { name: "invoice 17", payer: utxos[0]?.address ?? new Uint8Array() };
  const attempts = utxos.slice(0, 2).map((coin) => payOnce([coin], 5, choice));
  const proposer = VALIDATORS[0]?.publicKey ?? new Uint8Array();
  const candidates = checkedOf(attempts, view, rules);
  const draft = { view, head, lastCommit: undefined, round: 0, proposer, candidates, evidence: [] };
  const { block, applied, refused } = buildBlock({ ...draft, timestampMs: 1_000_001 }, rules);
  expect(refused).toHaveLength(1);
  expect(applyBlock({ view, head, block }, rules)).toEqual({ ok: true, value: applied });
  view.apply(applied);
  expect(countMarkers(view)).toBe(1);
});
