// ops.console: the console of real devnets in Chromium, which shares their cores.

import { generateKey } from "@timecoin/sdk";
import { startDevnet, type TestDevnet } from "@timecoin/sdk/testing";
import type { Browser } from "playwright-core";
import { launchBrowser } from "../../tools/browser.ts";
import { ConsolePage } from "../../tools/console-page.ts";
import { compiledDaemon } from "../../tools/processes/compiled-daemon.ts";
import type { Benchmark, Say, SmallRun } from "../benchmark.ts";
import { atMost, below, exactly, figure, timed } from "../figure.ts";
import { intervalsOf, memoryOf } from "./fast-blocks.ts";
import { noticeMs, paintTimesMs } from "./large-network.ts";

const MEMBERS = 100;
/** A block of 100 validators takes two cores several seconds. */
const LARGE_BLOCK_MS = 20_000;
const FAST_BLOCK_MS = 50;
const PERIOD_MS = 15_000;
const MINUTES = 10;
const LOADS = 5;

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
  const painted = await paintTimesMs(browser, devnet, Math.ceil(LOADS * scale));
  const ui = await ConsolePage.open(browser, devnet.consoleUrl ?? "");
  const barriers = await barriersOf(ui, devnet);
  await ui.follow("Network");
  const frozenMs = await noticeMs(ui, devnet, "node-2", "SIGSTOP");
  const killedMs = await noticeMs(ui, devnet, "node-3", "SIGKILL");
  // The control: the same audit must find an image without a text.
  await ui.page.evaluate('document.body.append(document.createElement("img"))');
  const planted = await ui.barriers();
  await ui.page.context().close();
  return { ...painted, barriers, planted, frozenMs, killedMs };
}

async function measureFast({ browser, say, scale, start }: Tools) {
  await using devnet = await start(4, FAST_BLOCK_MS);
  const ui = await ConsolePage.open(browser, devnet.consoleUrl ?? "");
  const barriers = await barriersOf(ui, devnet);
  await ui.follow("Network");
  const killedMs = await noticeMs(ui, devnet, "node-1", "SIGKILL");
  await ui.shows("4 signing");
  say("the page's memory");
  const memory = await memoryOf(ui, 2 * Math.ceil((MINUTES * scale) / 2), 60_000 * scale);
  await ui.page.context().close();
  say("the block interval without and with a page");
  const intervals = await intervalsOf(browser, devnet, Math.max(2_000, PERIOD_MS * scale));
  return { barriers, killedMs, memory, intervals };
}

async function measure(say: Say, scale: number): Promise<SmallRun> {
  const program = [process.execPath, compiledDaemon()] as const;
  const start = (validators: number, blockMs: number): Promise<TestDevnet> =>
    startDevnet({
      validators,
      timed: program,
      args: ["--restart", `--block-interval=${blockMs}`, "--first-block-timeout=600"],
    });
  await using browser = await launchBrowser();
  const large = await measureLarge({ browser, say, scale, start });
  const { memory, intervals, ...fast } = await measureFast({ browser, say, scale, start });
  // Over the second half. In the first, the charts fill and the code is compiled.
  const growth =
    (memory.at(-1)?.heapMB ?? NaN) / (memory[memory.length / 2 - 1]?.heapMB ?? NaN) - 1;
  const change = Math.max(
    ...intervals.map(({ openMs, closedMs }) => Math.abs(openMs / closedMs - 1)),
  );
  const barriers = [...large.barriers, ...fast.barriers];
  const findingsFigure = (found: readonly string[]) =>
    figure("serious accessibility findings", found.length, exactly(0));
  return {
    figures: [
      timed("slowest first paint", Math.max(...large.paintsMs), below(1_000), "ms"),
      timed(
        "until a killed validator shows",
        Math.max(large.killedMs, fast.killedMs),
        atMost(3_000),
        "ms",
      ),
      timed("growth of the page's heap", 100 * growth, below(5), "%"),
      timed("change of the block interval", 100 * change, below(5), "%"),
      findingsFigure(barriers),
    ],
    detail: [
      `all states show after ${Math.round(Math.max(...large.statesMs))} ms, a frozen validator after ${Math.round(large.frozenMs)} ms`,
      ...barriers,
    ].join("; "),
    tables: { memory, intervals },
    control: { fault: "an image without a text", figure: findingsFigure(large.planted) },
  };
}

export const CONSOLE_BENCHMARK: Benchmark = {
  name: "ops.console",
  target:
    "first paint under 1 s; a killed validator shows within 3 s; heap and block interval change by under 5 %; nothing serious in axe-core",
  what: "the console of a devnet of 100, and of one with a block every 50 ms, in Chromium",
  measure,
  small: (say) => measure(say, 0.02),
};
