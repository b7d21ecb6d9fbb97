// Builds of the SDK with one bug each, and the script of faults that exposes each bug. They prove that the checks of the
// trials can fail.

import { mkdtemp, readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { BROWSER_BUILD } from "@timecoin/console/browser-build";
import { build, type Plugin } from "esbuild";
import { type Client, inProcessClient } from "./payment-clients.ts";
import type { Violation } from "./payment-history.ts";
import { LOST_SEND, type Script } from "./scripted-trial.ts";
import type { TrialNetwork } from "./trial-network.ts";

/** A file of the SDK, a text in it, and what replaces that. */
type Edit = readonly [file: string, from: string, to: string];

export interface PlantedBug {
  readonly name: string;
  readonly edits: readonly Edit[];
  readonly script: Script;
  /** What the bug causes under that script. */
  readonly violation: Violation;
}

export const PLANTED_BUGS: readonly [PlantedBug, ...PlantedBug[]] = [
  {
    name: "a rejection counts as proof, and the payment is built again",
    edits: [
      [
        "deliver-transfer.ts",
        "const isAccepted = refusal === undefined;",
        `$& if (/^TX_|^MEMPOOL_/.test(codeOf(refusal) ?? "")) return { status: "conflict", conflictTxid: "0".repeat(64), conflictHeight: 0 };`,
      ],
    ],
    script: {
      hasIdempotencyKey: false,
      steps: [{ action: "send", fault: "deliver the first submission, and report a rejection" }],
    },
    violation: "paid twice",
  },
  {
    name: "a run ignores the transaction that an earlier run has saved",
    edits: [
      ["make-payment.ts", "const state = this.#state;", "const state = this.#own && this.#state;"],
    ],
    script: {
      hasIdempotencyKey: true,
      steps: [
        { action: "send", fault: "drop responses to submissions", triesOnce: true },
        { action: "send" },
      ],
    },
    violation: "paid twice",
  },
  {
    name: "a payment that no node was seen to accept is reported as not paid",
    edits: [
      ["payment-errors.ts", "{ details, cause: problem }", "{ details: wasSeen ? details : {} }"],
    ],
    script: { hasIdempotencyKey: false, steps: [LOST_SEND] },
    violation: "untrue result",
  },
  {
    name: "a cancellation counts as soon as it is signed",
    edits: [
      [
        "deliver-transfer.ts",
        "if (txid === undefined) return undefined;",
        "$& return { conflictTxid: txid, conflictHeight: 0 };",
      ],
    ],
    script: {
      hasIdempotencyKey: false,
      steps: [LOST_SEND, { action: "cancel", fault: "drop submissions", triesOnce: true }],
    },
    violation: "untrue result",
  },
  {
    name: "the network is checked only when a node is first used",
    edits: [
      ["network-client.ts", "genesisHash === this.#genesisHash", "true"],
      ["draft-transfer.ts", "pinned !== undefined && pinned !== chain.genesisHash", "false"],
    ],
    script: {
      hasIdempotencyKey: false,
      steps: [{ action: "send", fault: "switch to the other chain after the first request" }],
    },
    violation: "wrong network",
  },
];

const editing = (edits: readonly Edit[], applied: Set<Edit>): Plugin => ({
  name: "planted-bug",
  setup(bundler) {
    bundler.onLoad({ filter: /packages[/\\]sdk[/\\]src[/\\]/ }, async ({ path }) => {
      let contents = await readFile(path, "utf8");
      for (const edit of edits.filter(([file]) => file === basename(path))) {
        if (contents.includes(edit[1])) applied.add(edit);
        contents = contents.replace(edit[1], edit[2]);
      }
      return { contents, loader: "ts" };
    });
  },
});

/** The SDK as one module for browsers and Node. @throws Error if an edit no longer fits the source. */
export async function bundleSdk(edits: readonly Edit[] = []): Promise<string> {
  const applied = new Set<Edit>();
  const { outputFiles } = await build({
    ...BROWSER_BUILD,
    entryPoints: ["packages/sdk/src/index.ts"],
    plugins: [editing(edits, applied), ...BROWSER_BUILD.plugins],
    write: false,
  });
  const missed = edits.find((edit) => !applied.has(edit));
  if (missed !== undefined) throw new Error(`${missed[0]} no longer has "${missed[1]}"`);
  return outputFiles[0]?.text ?? "";
}

export async function clientWithBug({ edits }: PlantedBug, network: TrialNetwork): Promise<Client> {
  const file = join(await mkdtemp(join(network.directory, "planted-")), "sdk.mjs");
  await writeFile(file, await bundleSdk(edits));
  return inProcessClient(await import(file), network);
}
