// Builds of the SDK with one bug each, and the script of faults that exposes each bug. They prove that the checks of the
// trials can fail.

import { mkdtemp, readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { BROWSER_BUILD } from "@timecoin/console/browser-build";
import { build, type Plugin } from "esbuild";
import { type Client, inProcessClient } from "./payment-clients.ts";
import type { Violation } from "./payment-job.ts";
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

export const PLANTED_BUGS: readonly PlantedBug[] = [
  {
    name: "each attempt of a payment gets an id of its own",
    edits: [["ledger-payment.ts", "terms ?? {", "{"]],
    script: {
      isNamed: false,
      steps: [{ script: "report a rejection, and hide the payment until the next submission" }],
    },
    violation: "paid twice",
  },
  {
    name: "a payment with an idempotency key gets the short marker of an unnamed one",
    edits: [["ledger-payment.ts", "? orderHashOf(lines)", "? UNNAMED"]],
    script: { isNamed: true, steps: [{}], isRepeated: true },
    violation: "paid twice",
  },
  {
    name: "a payment that no node was seen to accept is reported as not paid",
    edits: [
      ["payment-errors.ts", "{ details, cause: problem }", "{ details: wasSeen ? details : {} }"],
    ],
    script: { isNamed: false, steps: [LOST_SEND] },
    violation: "untrue result",
  },
  {
    name: "the end of the call's time counts as the payment's expiry",
    edits: [["ledger-payment.ts", "const isExpired =", "$& this.#route.leftMs() <= 0 ||"]],
    script: { isNamed: false, steps: [LOST_SEND] },
    violation: "untrue result",
  },
  {
    name: "a payment whose marker has ended counts as not made",
    edits: [
      [
        "ledger-payment.ts",
        "import { UNNAMED_MARKER_MS }",
        "const UNNAMED_MARKER_MS = Infinity; //",
      ],
    ],
    script: { isNamed: false, steps: [{}], isRepeated: true },
    violation: "untrue result",
  },
  {
    name: "a final cancellation counts as the payment",
    edits: [["ledger-payment.ts", "if (!cancelled) return", "return"]],
    script: { isNamed: true, steps: [LOST_SEND, { action: "cancel" }] },
    violation: "untrue result",
  },
  {
    name: "the network is checked only when a node is first used",
    edits: [["network-client.ts", "genesisHash === this.#genesisHash", "true"]],
    script: {
      isNamed: false,
      steps: [
        { action: "prepare" },
        {
          action: "cancel",
          script: "switch to the other chain after the first request",
          timeoutMs: 0,
        },
      ],
    },
    violation: "untrue result",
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
  const file = join(await mkdtemp(join(network.main.directory, "planted-")), "sdk.mjs");
  await writeFile(file, await bundleSdk(edits));
  return inProcessClient(await import(file));
}
