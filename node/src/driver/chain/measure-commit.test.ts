import { BLOCK, CERTIFICATE } from "@timecoin/protocol/test/sample-messages";
import { expect, it } from "vitest";
import { VirtualClock } from "../../../test/memory/virtual-clock.ts";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import { CommitMeter } from "./measure-commit.ts";

it("raises the last signed height with the node's own late precommits, and never lowers it", () => {
  const metrics = new RecordedMetrics();
  const chain = { validatorsAt: () => [], selfIndexAt: () => CERTIFICATE.signers.length };
  const meter = new CommitMeter({ clock: new VirtualClock(), metrics, chain });
  const heightAfter = (height: number, validatorIndex: number) => {
    const latePrecommits = [{ height, round: 0, validatorIndex, signature: new Uint8Array(64) }];
    meter.committed({ ...BLOCK, lastCommit: CERTIFICATE, latePrecommits });
    return metrics.value("validator_last_signed_height");
  };
  const self = chain.selfIndexAt();
  expect([heightAfter(5, self), heightAfter(6, 0), heightAfter(4, self)]).toEqual([5, 5, 5]);
});
