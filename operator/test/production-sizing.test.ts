// docs/examples/production.yaml runs for as many years as it says, at the load that it names. The bytes are those that
// the node's own test holds to its measurements.

import { readFileSync } from "node:fs";
import {
  blockBytes,
  HISTORY_BYTES,
  OUTPUT_BYTES,
  PAYMENT_BYTES,
  WORKING_BYTES,
} from "@timecoin/runtime/daemon/disk-sizes";
import { expect, it } from "vitest";
import { durationMs, quantityBytes } from "../src/api/quantity.ts";
import { GROW_DEFAULTS } from "../src/api/storage-spec.ts";
import { servesRpc } from "../src/desired/access/rpc-servers.ts";
import { templateOf } from "../src/desired/member/member-template.ts";
import type { Member } from "../src/desired/names.ts";
import { retainBlocksOf } from "../src/desired/storage/retention.ts";
import { membersOf } from "../src/plan/membership/members.ts";
import { newAgeIdentity } from "./age-identity.ts";
import { exampleSpec } from "./example-manifests.ts";
import { networkOf } from "./facts-fixture.ts";

const YEARS = 5;
const DAY_S = 86_400;
const RUN_S = YEARS * 365.25 * DAY_S;
/** A node keeps the headers of pruned blocks for the evidence age of a week, and an eighth more. */
const HEADERS_S = 8 * DAY_S;

const text = readFileSync("docs/examples/production.yaml", "utf8");
const network = networkOf({ spec: exampleSpec("production", (await newAgeIdentity()).recipient) });
const { spec } = network;
const members = membersOf(network, { state: "Missing" });

const [, payments, millions] =
  /five years of (\d+) payments a second, and (\d+) million unspent outputs/.exec(text) ?? [];
const { blockInterval = "50ms" } = spec.chain.genesis.create;
const blocksPerSec = 1_000 / durationMs(blockInterval);

/** What the member's data takes at the end. */
function neededBytes(member: Member): number {
  const retainBlocks = retainBlocksOf(spec, member);
  const keptS = retainBlocks === 0 ? RUN_S : retainBlocks / blocksPerSec;
  return (
    Math.max(keptS, HEADERS_S) * blocksPerSec * blockBytes(spec.validators.replicas) +
    keptS * Number(payments) * (PAYMENT_BYTES + HISTORY_BYTES) +
    Number(millions) * 1e6 * OUTPUT_BYTES +
    WORKING_BYTES
  );
}

it.each(members.map((member) => [member.name, member] as const))(
  "%s has a fifth of its disk free after five years",
  (_, member) => {
    const { size, grow } = templateOf(spec, member).storage;
    // A pruning member does not depend on a class that can expand.
    const limit = retainBlocksOf(spec, member) === 0 ? (grow?.max ?? size) : size;
    expect(neededBytes(member)).toBeLessThan(
      (quantityBytes(limit) * GROW_DEFAULTS.atPercent) / 100,
    );
  },
);

it("keeps every block on two members, and serves RPC from these alone", () => {
  const archives = members.filter((member) => retainBlocksOf(spec, member) === 0);
  expect(archives).toHaveLength(2);
  expect(members.filter((member) => servesRpc(spec, member))).toEqual(archives);
});
