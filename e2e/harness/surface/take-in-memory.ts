// The --json output of the time-cli commands that need no node, or a payment that stays open. They run in this process,
// against a node in memory that makes a block only on request.

import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { GENESIS_TIME_MS, NODE, RICH, VALIDATOR } from "@timecoin/node/test/fake-node";
import { LedgerNode } from "@timecoin/node/test/ledger-node";
import { runInMemory } from "@timecoin/node/test/memory-cli";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { fail } from "@timecoin/protocol/types/errors";
import { generatePhrase } from "@timecoin/sdk/keys/phrase";
import { type Entry, valueEntries } from "./shapes.ts";

const COIN = 1_000_000_000n;
const TO = addressOf(NODE.publicKey, "testnet");
const PARTIES = ["north", "east", "south", "west"];
const WALLET = "@wallet --passphrase-file @passphrase";
const OPEN_PAYMENT_EXIT_CODE = 4;

/** Each command with its arguments. `@name` is a file in the folder of the run. */
const COMMANDS: readonly (readonly [name: string, args: string])[] = [
  ["cancel-payment", "--key @payer --idempotency-key open"],
  ["send-many", `${TO} 1 ${TO} 2 --key @payer`],
  ["send-many --preview", `${TO} 1 ${TO} 2 --key @payer`],
  ["merge-utxos", "--key @payer"],
  ["governance status", ""],
  ["governance propose --sign-only", "--set minFee=0.001 --key @payer --validator-key @validator"],
  ...PARTIES.map(
    (party) =>
      [
        "genesis party",
        `--party ${party} --chain-id shared-1 --address ${party}.example:24100 --dir @${party}`,
      ] as const,
  ),
  [
    "genesis assemble",
    `${PARTIES.map((party) => `@${party}/party.json`).join(" ")} --admitted-by north --out @founding.json`,
  ],
  ["wallet restore", `${WALLET} --phrase-file @phrase --gap 1`],
  ["wallet new-address", WALLET],
  ["wallet show-phrase", WALLET],
  ["wallet change-passphrase", `${WALLET} --new-passphrase-file @phrase`],
];

export async function takeInMemory(scratch: string): Promise<Entry[]> {
  const folder = mkdtempSync(join(scratch, "in-memory-"));
  const files = {
    payer: formatSeed(RICH.seed),
    validator: formatSeed(VALIDATOR.seed),
    phrase: generatePhrase(),
    passphrase: "the passphrase of a test",
  };
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(folder, name), text, { mode: 0o600 });
  const node = new LedgerNode(4);
  node.reward(RICH, COIN, COIN, COIN);
  node.delayMs = Date.now() - GENESIS_TIME_MS;
  node.settle();

  const take = async (name: string, line: string, exitCode = 0): Promise<Entry[]> => {
    const args = line
      .trim()
      .split(" ")
      .map((word) => (word.startsWith("@") ? join(folder, word.slice(1)) : word));
    const { code, out, err } = await runInMemory(["--json", ...args], {
      node,
      onWait: () => node.settle(),
      io: { nowMs: Date.now },
    });
    if (code !== exitCode) throw new Error(`time-cli ${line} ended with exit code ${code}: ${err}`);
    return [...valueEntries(`json time-cli ${name}`, JSON.parse(out))];
  };
  const { submit } = node;
  node.submit = () => fail("MEMPOOL_FULL", "the mempool is full");
  const send = `send ${TO} 1 --key @payer --idempotency-key open --timeout 1`;
  const entries = await take("open payment", send, OPEN_PAYMENT_EXIT_CODE);
  node.submit = submit;
  for (const [name, args] of COMMANDS) entries.push(...(await take(name, `${name} ${args}`)));
  return entries;
}
