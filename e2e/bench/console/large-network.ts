// The console of a devnet of 100 validators: how soon it paints, and how soon it shows a lost validator.

import { setTimeout as sleep } from "node:timers/promises";
import type { TestDevnet } from "@timecoin/sdk/testing";
import type { Browser } from "playwright-core";
import { ConsolePage } from "../../tools/console-page.ts";
import { pidOfNode } from "../../tools/processes/devnet-pids.ts";

/** A new browser is busy with its own start. */
const SETTLE_MS = 2_000;

/** Resolves in the page after the first frame in which the condition holds, with the time since its navigation began. */
const paintedScript = (condition: string): string => `new Promise((resolve) => {
  const poll = () => ${condition}
    ? requestAnimationFrame(() => resolve(performance.now()))
    : requestAnimationFrame(poll);
  poll();
})`;

/** Each load has an empty cache. The first is also the first request that the server gets. */
export async function paintTimesMs(browser: Browser, devnet: TestDevnet, loads: number) {
  const paintsMs: number[] = [];
  /** Until no member's row shows Checking. */
  const statesMs: number[] = [];
  const hasRows = `document.querySelectorAll("tbody tr").length === ${devnet.nodes.length}`;
  const hasStates = '!document.querySelector("tbody").textContent.includes("Checking")';
  for (let load = 0; load < loads; load++) {
    await sleep(SETTLE_MS);
    const { page } = await ConsolePage.open(browser, devnet.consoleUrl ?? "");
    paintsMs.push(await page.evaluate<number>(paintedScript(hasRows)));
    statesMs.push(await page.evaluate<number>(paintedScript(hasStates)));
    await page.context().close();
  }
  return { paintsMs, statesMs };
}

/** From the signal until the member's row shows it. The devnet restarts a killed node; a stopped one is continued here. */
export async function noticeMs(
  ui: ConsolePage,
  devnet: TestDevnet,
  name: string,
  signal: "SIGKILL" | "SIGSTOP",
): Promise<number> {
  const row = ui.row("Members", name);
  await ui.shows("Signing", row);
  const pid = await pidOfNode(devnet.directory, name);
  const isSilent = `[...document.querySelectorAll("tbody tr")].some((row) => row.textContent.startsWith("${name} No response"))`;
  const startMs = performance.now();
  process.kill(pid, signal);
  try {
    // A locator would poll ever more slowly. A timer's script needs no eval.
    await ui.page.evaluate(`new Promise((resolve, reject) => {
      setTimeout(() => reject(new Error("${name} is not shown as lost")), 30000);
      const timer = setInterval(() => ${isSilent} && (clearInterval(timer), resolve()), 25);
    })`);
    return performance.now() - startMs;
  } finally {
    if (signal === "SIGSTOP") process.kill(pid, "SIGCONT");
  }
}
