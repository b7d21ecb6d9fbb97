// A party with one of four validators restores from its bucket, on a chain that is older than the trust period.

import { afterEach, beforeEach, expect, it } from "vitest";
import { BackupBench, HOUR_MS, HOURLY, type Spec } from "../../../../test/backup-bench.ts";
import { genesisOf } from "../../../../test/facts-fixture.ts";
import { jointGenesis } from "../../../../test/joint-chain.ts";
import { entryOf, importAs, seedsOf } from "../../../../test/key-holder.ts";
import { NAMESPACE } from "../../../../test/kube-harness.ts";
import { STATEMENT } from "../../../api/backup-spec.ts";
import { rfc3339 } from "../../../api/rfc3339.ts";
import { formatSavedMembers } from "../../../desired/backup/saved-members.ts";
import { sha256Of } from "../../../observe/keys/genesis-reader.ts";

let world: BackupBench;
let manifest: Spec;

beforeEach(async () => {
  world = await BackupBench.start();
  const { bench } = world;
  await world.createSecret();
  for (const number of [0, 1, 2]) bench.cluster.outsiders.set(entryOf(number).publicKey, true);
  const text = jointGenesis({}, 7 * 24 * HOUR_MS);
  const metadata = { name: "given", namespace: NAMESPACE };
  const given = { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "genesis.json": text } };
  const from = { configMapRef: { name: "given" }, sha256: sha256Of(text) };
  const spec: Spec = {
    chain: { id: "demo-1", profile: "Testnet", genesis: { from } },
    validators: { replicas: 1, keys: { source: "Import" } },
    consortium: { party: "north" },
    backup: HOURLY,
  };
  await bench.createForeign("ConfigMap", given);
  bench.applyNetwork({ spec });
  await importAs(bench, "val-0", seedsOf(3));
  await world.reach("Verified");
  manifest = {
    ...spec,
    expectedGenesisHash: world.status().chain?.genesisHash,
    restore: { requestedAt: rfc3339(Date.now()), statement: STATEMENT },
  };
  await world.applyInNewCluster(world.savedKeys(), manifest);
  await bench.createForeign("ConfigMap", given);
});
afterEach(() => world.close());

it("ignores a partner's later backup, ends without a trusted block, and backs up again", async () => {
  const { bench, bucket } = world;
  const own = bucket.stored[0] ?? expect.unreachable();
  const east = genesisOf(1);
  const id = `20270301T110000Z-000000009000-${"1".repeat(20)}-east`;
  bucket.stored.push({
    ...own,
    backup: { ...own.backup, id, series: "east", blockTime: "2027-03-01T11:00:00Z" },
    note: formatSavedMembers({ ...east, firstMembers: east.validators }),
  });
  await world.until(() => bench.names("Pod").includes("demo-val-0-0"));
  expect(world.status().restore).toMatchObject({
    backup: { id: own.backup.id },
    otherSeries: ["east"],
  });

  bench.cluster.behind.clear();
  bench.cluster.lostStates.clear();
  await world.reach("Verified");
  expect([world.status().restore?.state, world.status().chain?.trustedBlock]).toEqual([
    "Restored",
    undefined,
  ]);
});

it("is Stalled behind its partners' retention, and asks for a trusted block and then a snapshot", async () => {
  const { bench } = world;
  const respond = bench.cluster.status.bind(bench.cluster);
  bench.cluster.status = async (target) => {
    const response = await respond(target);
    return response && { ...response, isCatchingUp: true, storage: { lowestPeerBlock: 228 } };
  };
  await world.until(() => world.status().restore?.hasData === true);
  const stepWith = async (height: number) => {
    const consortium = { party: "north", trustedBlock: `${height}:${"a".repeat(64)}` };
    bench.applyNetwork({ spec: { ...manifest, consortium } });
    await world.turns(2);
    bench.elapse(60_000);
    await world.reach("NoProgress", "Stalled");
    expect(world.state("Ready")).toContain("val-0 needs blocks that its peers have pruned");
    return world.status().nextSteps?.[0];
  };
  expect(await stepWith(5)).toMatchObject({ action: "SetTrustedBlock" });
  expect(await stepWith(300)).toMatchObject({ action: "RestoreMember", value: "PeerSnapshot" });
});
