// docs/guides/applications/replicas.md as it is printed, on a real PostgreSQL, a chain and its successor.

import { mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { generateKey, generateReference, parseKey } from "@timecoin/sdk";
import { execa } from "execa";
import { expect, it, onTestFinished } from "vitest";
import { blocksOf, installPrograms, listingOf } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { TrialNetwork, WAIT_MS } from "../harness/payments/trial-network.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { type Postgres, startPostgres } from "../harness/processes/postgres.ts";

const PAGE = "guides/applications/replicas.md";

interface Order {
  readonly reference: string;
  readonly address: string;
}

/** The page's files in a folder whose parent has the SDK of this checkout, where npm leaves it alone. */
async function prepareShop(root: string, url: string, postgres: Postgres, shop: string) {
  const [cwd, modules] = [join(root, "shop"), join(root, "node_modules/@timecoin")];
  for (const folder of [cwd, modules]) mkdirSync(folder, { recursive: true });
  symlinkSync(fromRoot("packages/sdk"), join(modules, "sdk"));
  installPrograms(root);
  const files = {
    "package.json": '{ "type": "module" }',
    "schema.sql": listingOf(PAGE, "Prepare the database", "sql"),
    "start.js": listingOf(PAGE, "Prepare the database"),
    "rewind.js": listingOf(PAGE, "Continue after a restore"),
    "move.js": listingOf(PAGE, "Move to a successor"),
    "replica.js": listingOf(PAGE, "Run the replicas"),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const env = {
    ...postgres.env,
    PATH: [root, postgres.programs, dirname(process.execPath), process.env["PATH"]].join(":"),
    SHOP: shop,
    TIME_RPC_URL: url,
    npm_config_audit: "false",
    npm_config_local_prefix: undefined,
  };
  const type = (commands: string) => execa("bash", ["-euc", commands], { cwd, env });
  await type(blocksOf(PAGE, "Prepare the database").join(""));
  return type;
}

async function startReplica(type: Awaited<ReturnType<typeof prepareShop>>) {
  const port = await freePort();
  const command = blocksOf(PAGE, "Run the replicas").join("");
  const child = type(`exec env ${command.replace("8001", `${port}`)}`);
  const ended = child.catch(({ stderr }: { stderr: string }) => stderr);
  const kill = () => (child.kill("SIGKILL"), ended);
  onTestFinished(async () => void (await kill()));
  const url = `http://127.0.0.1:${port}/orders`;
  await expect.poll(async () => (await fetch(`${url}/${generateReference()}`)).status).toBe(404);
  expect((await fetch(`${url}/x`)).status).toBe(404);
  return {
    kill,
    signal: (name: NodeJS.Signals) => child.kill(name),
    order: async () => (await (await fetch(url, { method: "POST" })).json()) as Order,
    isPaid: async ({ reference }: Order) =>
      ((await (await fetch(`${url}/${reference}`)).json()) as { paid: boolean }).paid,
  };
}

it("credits each order once, while replicas are killed, frozen and replaced, and the database is restored", async () => {
  using root = mkdtempDisposableSync(join(tmpdir(), "timecoin-replicas-"));
  await using postgres = await startPostgres();
  await using chain = await TrialNetwork.start();
  const [network, from, key] = [chain.direct, parseKey(chain.main.payerKeyText), generateKey()];
  const type = await prepareShop(root.path, chain.urls.archive, postgres, network.addressOf(key));
  const query = async (sql: string) => (await type(`psql -Atc '${sql}'`)).stdout;
  const pay = (...lines: readonly (readonly [Order, string])[]) =>
    network.send({
      from,
      receivers: lines.map(([{ address }, amount]) => ({ to: address, amount })),
    });
  const isReadUpTo = ({ height }: { readonly height: number }) =>
    expect
      .poll(async () => Number(await query("SELECT height FROM progress")))
      .toBeGreaterThan(height);

  const [first, second] = [await startReplica(type), await startReplica(type)];
  const [a, b, c] = [await first.order(), await second.order(), await first.order()];
  const [short, unpaid] = [await first.order(), await second.order()];
  // Both replicas see this payment, and one is killed at about that moment.
  await pay([b, "2.5"], [c, "1"], [c, "0.5"]);
  await first.kill();
  await type("pg_dump --clean --file shop.sql");
  await pay([a, "2.5"]);
  await expect.poll(() => second.isPaid(a)).toBe(true);
  await type("psql -v ON_ERROR_STOP=1 --single-transaction --file shop.sql");
  await expect.poll(() => second.isPaid(a)).toBe(true);
  expect(await second.isPaid(c)).toBe(false);

  await chain.backUp();

  // No replica runs. The frozen one later reads what its replacement has read already.
  second.signal("SIGSTOP");
  await pay([c, "1"], [short, "2.4"]);
  await network.send({ from: key, to: unpaid.address, amount: "3" });
  const last = await network.merge({ from: key });
  const third = await startReplica(type);
  await isReadUpTo(last);
  second.signal("SIGCONT");
  await third.kill();
  await isReadUpTo({ height: await network.call("getblockcount") });

  const orders = [a, b, c, short, unpaid];
  const expected = [true, true, true, false, false];
  const totals = () => query("SELECT count(*), sum(satoshi) FROM deposits");
  expect(await Promise.all(orders.map(second.isPaid))).toEqual(expected);
  expect(await totals()).toBe("5|990000000");

  await second.kill();
  await expect(type("node start.js")).rejects.toThrow("duplicate key");
  await type("pg_dump --clean --file undone.sql");

  // The restore undoes the last two deposits. The chain then passes their height, with another sale.
  await chain.restore();
  await expect.poll(() => network.call("getblockcount")).toBeGreaterThan(last.height);
  expect(await type("node replica.js").catch(String)).toContain("CURSOR_UNDONE");
  const sale = await pay([unpaid, "2.5"]);
  await type(blocksOf(PAGE, "Continue after a restore").join(""));
  expect(await totals()).toBe("2|400000000");
  await type("pg_dump --clean --file lagging.sql");
  await chain.backUp();
  const fourth = await startReplica(type);
  await isReadUpTo(await pay([c, "1"]));
  expect(await Promise.all(orders.map(fourth.isPaid))).toEqual([true, true, true, false, true]);
  await fourth.kill();
  await type("pg_dump --clean --file shop.sql");

  // The successor is made from the backup, so it lacks the last deposit.
  const { next, height } = await chain.startSuccessor();
  await using successor = next;
  chain.main.node(0).start();
  await chain.main.node(0).waitForHeight(height, WAIT_MS);
  const atSuccessor: typeof type = (commands) =>
    type(`export TIME_RPC_URL=${successor.urls.archive}\n${commands}`);
  const move = async (dump: string, old = chain.urls.archive, { genesisText } = successor.main) => {
    await type(`psql -v ON_ERROR_STOP=1 --single-transaction --file ${dump}.sql`);
    writeFileSync(join(root.path, "shop/genesis.json"), genesisText);
    return atSuccessor(`OLD_RPC_URL=${old}\n${blocksOf(PAGE, "Move to a successor").join("")}`);
  };
  await expect(atSuccessor("node rewind.js")).rejects.toThrow("CLI_CHAIN_MISMATCH");
  await expect(move("shop", undefined, chain.main)).rejects.toThrow("CLI_CHAIN_MISMATCH");
  await expect(move("shop", "")).rejects.toThrow("Failed to parse URL");
  await expect(move("undone")).rejects.toThrow("CURSOR_UNDONE");
  await expect(move("lagging")).rejects.toThrow(`of ${height} blocks`);
  expect((await move("lagging", `${sale.height}`)).stdout).toContain(`to ${height} are unknown`);
  expect(await totals()).toBe("2|400000000");

  expect((await move("shop")).stdout).toBe(`took back 1 deposits above block ${height}`);
  await expect(atSuccessor("node move.js genesis.json 0")).rejects.toThrow("on this chain already");
  expect(await totals()).toBe("4|900000000");
  const fifth = await startReplica(atSuccessor);
  expect(await fifth.isPaid(c)).toBe(false);
  await successor.direct.send({ from, to: c.address, amount: "1" });
  await expect.poll(() => fifth.isPaid(c)).toBe(true);
  expect(await totals()).toBe("5|1000000000");
});
