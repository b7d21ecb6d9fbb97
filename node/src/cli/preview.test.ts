// --preview, --dry-run and --sign-only of the commands that send a transaction.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { NODE, RICH, VALIDATOR } from "../../test/fake-node.ts";
import { LedgerNode } from "../../test/ledger-node.ts";
import { runInMemory } from "../../test/memory-cli.ts";

const TIME = 100_000_000n;
const TO = addressOf(NODE.publicKey, "testnet");
const REQUEST = "--key @key --validator-key @validator";

let node: LedgerNode;
let directory: string;

const path = (name: string): string => join(directory, name);

beforeEach(() => {
  const made = mkdtempSync(join(tmpdir(), "timecoin-preview-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  [node, directory] = [new LedgerNode(4), made];
  writeFileSync(path("key"), formatSeed(RICH.seed), { mode: 0o600 });
  writeFileSync(path("validator"), formatSeed(VALIDATOR.seed), { mode: 0o600 });
  node.reward(RICH, 5n * TIME, 9n * TIME);
});

/** @name is a file in the test's directory. */
function run(line: string) {
  const args = line.split(" ").map((word) => word.replace(/^@(.*)/, (_, name) => path(name)));
  return runInMemory(args, { node });
}

it.each([
  `send ${TO} 1 --key @key`,
  `send ${TO} all --key @key`,
  `send-many ${TO} 1 ${TO} 2 --key @key`,
  "merge-utxos --key @key",
  `validator exit --force ${REQUEST}`,
  `governance propose --set minFee=0.001 ${REQUEST}`,
])("signs only with --sign-only, and warns of that: %s", async (line) => {
  const [preview, dry, signed] = [
    await run(`--json ${line} --preview`),
    await run(`--json ${line} --dry-run`),
    await run(`--json ${line} --sign-only`),
  ];
  const { txid: _txid, paymentId: _id, hex, expiresAtMs, ...same } = JSON.parse(signed.out);
  // Each run chooses its coin at random.
  expect(JSON.parse(preview.out)).toEqual({ ...same, change: expect.any(String) });
  expect(signed.err).toContain(`until ${new Date(expiresAtMs).toISOString()}`);
  expect(hex).toMatch(/^[0-9a-f]{400,}$/);
  expect(signed.err).toMatch(/^\{"warning":.*Anyone who has it can submit it/m);
  expect(JSON.parse(dry.out)).toEqual({ ...same, change: expect.any(String) });
  expect(dry.err).toContain("use --sign-only");
  const forPeople = await run(`${line} --dry-run`);
  expect(forPeople.out + forPeople.err + preview.err).not.toMatch(/[0-9a-f]{128}|can submit/);
  for (const { code } of [preview, dry, signed, forPeople]) expect(code).toBe(0);
  expect(node.pending.size).toBe(0);
});

it("leaves an idempotency key free for the corrected payment, and reports a used one", async () => {
  const keyed = (amount: number) => `send ${TO} ${amount} --key @key --idempotency-key a`;
  expect(await run(`${keyed(8)} --preview`)).toMatchObject({ code: 0, err: "" });
  expect(await run(`${keyed(2)} --no-wait`)).toMatchObject({ code: 0 });
  expect((await run(`${keyed(2)} --preview`)).err).toMatch(/has payment \w+ already/);
  expect(node.pending.size).toBe(1);
});

it.each(["--preview", "--dry-run", "--idempotency-key a"])(
  "refuses --sign-only together with %s",
  async (other) => {
    const both = await run(`send ${TO} 1 --key @key --sign-only ${other}`);
    expect(both).toMatchObject({ code: 2, out: "" });
  },
);

it("names the columns of a CSV file that it ignores", async () => {
  writeFileSync(path("list"), `name,address,amount,total\nAl,${TO},1.5,30\n`);
  const { err } = await run("send-many --csv @list --key @key --preview");
  expect(err).toContain('these columns are ignored: "name", "total"');
});
