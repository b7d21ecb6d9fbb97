import { afterEach, beforeEach, expect, it } from "vitest";
import { BackupBench, BUCKET } from "../../../test/backup-bench.ts";
import { KINDS } from "../../kube/kinds.ts";
import type { KubeObject } from "../../kube/types.ts";
import { runPlugin } from "../program.ts";

let world: BackupBench;

beforeEach(async () => {
  world = await BackupBench.start();
});
afterEach(() => world.close());

/** kubectl on the fake API server. The operator has dealt with a task by the time it is read. */
async function run([verb, plural, name]: readonly string[], { input = "" } = {}): Promise<string> {
  const { bench, tasks } = world;
  if (verb === "create") {
    await bench.createForeign("TimeCoinTask", JSON.parse(input) as KubeObject);
    return "";
  }
  if (plural === KINDS.TimeCoinTask.plural)
    await world.until(() => /^(Done|Failed)/.test(tasks.state(name)));
  const items = Object.values(KINDS)
    .filter((kind) => kind.plural === plural)
    .flatMap((kind) => bench.fake.table.all(kind));
  const found = JSON.stringify(items.find(({ metadata }) => metadata.name === name) ?? { items });
  // The network's status follows its task only after a delay.
  if (plural === KINDS.TimeCoinNetwork.plural && world.bucket.stored.length > 0)
    await world.turns(1);
  return found;
}

async function plugin(command: string): Promise<string> {
  const lines: string[] = [];
  const out = (text: string) => void lines.push(text);
  const refuse = () => Promise.reject(new Error("no pod responds"));
  const connect = () => ({ run, show: refuse, forward: refuse, proxy: refuse });
  const code = await runPlugin({ connect, out, err: out }, [command, "demo"]);
  return `${code} ${lines.join("")}`;
}

it("takes a backup and shows it, or names the cause of its failure", async () => {
  const { bench, bucket } = world;
  bench.applyNetwork();
  await bench.converge();
  expect(await plugin("backup")).toMatch(/^1 error PLUGIN_USAGE: demo has no spec.backup/);
  expect(await plugin("status")).not.toMatch(/backup|BackedUp/);

  bench.applyNetwork({ spec: { backup: { bucket: BUCKET } } });
  expect(await plugin("backup")).toMatch(/^1 error PLUGIN_BACKUP_FAILED: .* Secret s3 /);
  await world.createSecret();
  const result = await plugin("backup");
  const { id, blockHash } = bucket.stored.at(-1)?.backup ?? {};
  expect(result).toContain(`0 demo: backup ${id} is verified`);
  expect(await plugin("status")).toMatch(new RegExp(`backup hash +${blockHash}`));
});
