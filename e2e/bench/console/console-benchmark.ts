// ops.console: the console of real devnets in Chromium, which shares their cores.

import { generateKey } from "@timecoin/sdk";
import { startDevnet, type TestDevnet } from "@timecoin/sdk/testing";
import type { Browser } from "playwright-core";
import { launchBrowser } from "../../tools/browser.ts";
import { ConsolePage } from "../../tools/console-page.ts";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import { type Benchmark, type Measurement, type Say, seconds } from "../benchmark.ts";
import { total } from "../comparison/counters.ts";
import { intervalsOf, memoryOf } from "./fast-blocks.ts";
import { noticeMs, paintTimesMs } from "./large-network.ts";

const MEMBERS = 100;
/** A block of 100 validators takes two cores several seconds. */
const LARGE_BLOCK_MS = 20_000;
const FAST_BLOCK_MS = 50;
const PERIOD_MS = 15_000;
const MINUTES = 10;
const MAX_PAINT_MS = 1_000;
const MAX_NOTICE_MS = 3_000;
const MAX_CHANGE = 0.05;
/** Over the second half. In the first, the charts fill and the code is compiled. */
const MAX_GROWTH = 0.05;

interface Tools {
  readonly browser: Browser;
  readonly say: Say;
  readonly scale: number;
  readonly start: (validators: number, blockMs: number) => Promise<TestDevnet>;
}

async function barriersOf(ui: ConsolePage, devnet: TestDevnet): Promise<string[]> {
  const { network, accounts } = devnet;
  const from = accounts.map(({ key }) => key);
  const { txid, height, to } = await network.send({
    from,
    to: network.addressOf(generateKey()),
    amount: "1",
  });
  const pages = [
    "validators",
    "rules",
    `blocks/${height}`,
    `transactions/${txid}`,
    `addresses/${to}`,
  ];
  const found: string[] = [];
  for (const path of ["", "consensus", "explorer", ...pages.map((page) => `explorer/${page}`)]) {
    await ui.page.goto(`${devnet.consoleUrl}networks/local/devnet/${path}`);
    await ui.page.locator(".panel").first().waitFor();
    found.push(...(await ui.barriers()).map((barrier) => `${path}: ${barrier}`));
  }
  return [...found, ...ui.problems];
}

async function measureLarge({ browser, say, scale, start }: Tools) {
  const members = Math.max(4, Math.round(MEMBERS * scale));
  say(`a devnet of ${members}`);
  await using devnet = await start(members, Math.max(1_000, LARGE_BLOCK_MS * scale));
  const painted = await paintTimesMs(browser, devnet);
  const ui = await ConsolePage.open(browser, devnet.consoleUrl ?? "");
  const barriers = await barriersOf(ui, devnet);
  await ui.follow("Network");
  const frozenMs = await noticeMs(ui, devnet, "node-2", "SIGSTOP");
  const killedMs = await noticeMs(ui, devnet, "node-3", "SIGKILL");
  await ui.page.context().close();
  return { members, ...painted, barriers, frozenMs, killedMs };
}

async function measureFast({ browser, say, scale, start }: Tools) {
  await using devnet = await start(4, FAST_BLOCK_MS);
  const ui = await ConsolePage.open(browser, devnet.consoleUrl ?? "");
  const barriers = await barriersOf(ui, devnet);
  await ui.follow("Network");
  const killedMs = await noticeMs(ui, devnet, "node-1", "SIGKILL");
  await ui.shows("4 signing");
  say(`the page's memory over ${MINUTES * scale} minutes`);
  const memory = await memoryOf(ui, MINUTES, 60_000 * scale);
  await ui.page.context().close();
  say("the block interval without and with a page");
  const intervals = await intervalsOf(browser, devnet, Math.max(2_000, PERIOD_MS * scale));
  return { barriers, killedMs, memory, intervals };
}

async function measure(say: Say, scale: number): Promise<Measurement> {
  const timed = [process.execPath, compiledDaemon()] as const;
  const start = (validators: number, blockMs: number): Promise<TestDevnet> =>
    startDevnet({
      validators,
      timed,
      args: ["--restart", `--block-interval=${blockMs}`, "--first-block-timeout=600"],
    });
  await using browser = await launchBrowser();
  const large = await measureLarge({ browser, say, scale, start });
  say(
    `paints ${large.paintsMs.map(seconds).join(", ")}; killed ${seconds(large.killedMs)}, frozen ${seconds(large.frozenMs)}`,
  );
  const { memory, intervals, ...fast } = await measureFast({ browser, say, scale, start });
  const paintMs = Math.max(...large.paintsMs);
  const killedMs = Math.max(large.killedMs, fast.killedMs);
  const [middle, last] = [memory[MINUTES / 2 - 1], memory.at(-1)];
  const growth = (last?.heapMB ?? NaN) / (middle?.heapMB ?? NaN) - 1;
  const ratios = intervals.map(({ openMs, closedMs }) => openMs / closedMs);
  const change = Math.max(...ratios.map((ratio) => Math.abs(ratio - 1)));
  const barriers = [...large.barriers, ...fast.barriers];
  const holds = [
    paintMs < MAX_PAINT_MS,
    killedMs <= MAX_NOTICE_MS,
    growth < MAX_GROWTH,
    change < MAX_CHANGE,
    barriers.length === 0,
  ];
  return {
    figure: `first paint ${seconds(paintMs)}; a killed validator ${seconds(killedMs)}; heap ${(100 * growth).toFixed(1)} %; block interval ${(100 * change).toFixed(1)} %; ${barriers.length} serious findings`,
    pass: scale === 1 && holds.every(Boolean),
    detail: [
      `${large.members} members painted after ${large.paintsMs.map(seconds).join(", ")}, and their states after ${large.statesMs.map(seconds).join(", ")}`,
      `killed among them ${seconds(large.killedMs)}, among 4 ${seconds(fast.killedMs)}, frozen ${seconds(large.frozenMs)}`,
      `heap by minute ${memory.map(({ heapMB }) => heapMB.toFixed(2)).join(", ")} MB, with ${middle?.domNodes} and then ${last?.domNodes} DOM nodes`,
      `a block every ${(total(intervals.map(({ closedMs }) => closedMs)) / intervals.length).toFixed(1)} ms; with each view ${ratios.map((ratio) => ratio.toFixed(3)).join(", ")} times that`,
      ...barriers,
    ].join("; "),
    tables: { memory, intervals },
  };
}

export const CONSOLE_BENCHMARK: Benchmark = {
  name: "ops.console",
  target:
    "first paint under 1 s with 100 members; a killed validator shows within 3 s; the heap grows by under 5 % in the second 5 of 10 minutes; the block interval changes by under 5 %; axe-core finds nothing serious",
  what: "the console of a devnet of 100, and of one with a block every 50 ms, in Chromium",
  measure,
};
