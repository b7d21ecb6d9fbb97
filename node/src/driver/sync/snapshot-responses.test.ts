import type { Message } from "@timecoin/protocol/codec/frames";
import { MESSAGES } from "@timecoin/protocol/test/sample-messages";
import { firstRuleState, type RuleState } from "@timecoin/protocol/types/rules";
import type { SnapshotManifest } from "@timecoin/protocol/types/snapshot";
import { expect, it } from "vitest";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import type { Peer } from "../../ports.ts";
import { SnapshotResponses, type SnapshotResponsesOptions } from "./snapshot-responses.ts";

function offerTo(version: number, manifest: SnapshotManifest): SnapshotManifest | undefined {
  const sent: Message[] = [];
  const peers = { get: () => undefined, all: () => [] };
  new SnapshotResponses({
    peers: peers as unknown as SnapshotResponsesOptions["peers"],
    metrics: new RecordedMetrics(),
    transport: { queuedBytes: () => 0, worked: () => undefined },
    outbound: { to: (_, message) => sent.push(message) > 0 },
    snapshots: { newest: () => manifest, chunk: () => undefined },
  }).sendManifest({ id: "joiner", version } as Peer, MESSAGES.getSnapshot);
  expect(sent).toMatchObject([{ type: "snapshot" }]);
  return sent[0]?.type === "snapshot" ? sent[0].manifest : undefined;
}

it("offers a manifest in parts only to peers that can decode it", () => {
  const { manifest } = MESSAGES.snapshot;
  const rest = { ...manifest.chunks[0], count: 901, partHash: new Uint8Array(32) };
  const inParts = { ...manifest, chunks: [], rest };
  expect(offerTo(4, manifest)).toBe(manifest);
  expect(offerTo(4, inParts)).toBeUndefined();
  expect(offerTo(5, inParts)).toBe(inParts);
});

it("offers a state with approvals of members only to peers that can decode it", () => {
  const { manifest } = MESSAGES.snapshot;
  const withRules = (rules: RuleState): SnapshotManifest => ({
    ...manifest,
    validatorState: { ...manifest.validatorState, rules },
  });
  const change = { kind: "remove", nodeKey: manifest.blockHash } as const;
  const memberApprovals = [{ publicKey: manifest.blockHash, change, expiresAtMs: 1 }];
  const rules = firstRuleState(3);
  const [plain, approved] = [withRules(rules), withRules({ ...rules, memberApprovals })];
  expect(offerTo(6, plain)).toBe(plain);
  expect(offerTo(6, approved)).toBeUndefined();
  expect(offerTo(7, approved)).toBe(approved);
});
