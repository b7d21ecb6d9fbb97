// Real processes as the user's application, and what the verdict makes of their ends.

import { spawn } from "node:child_process";
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { expect, it } from "vitest";
import { ChaosTwin } from "../../test/chaos-twin.ts";
import { runExperiment } from "../experiment-run.ts";
import { ExperimentSpec } from "../plan/experiment.ts";
import { type ApplicationFacts, withApplication } from "../verdict/application.ts";
import type { Report } from "../verdict/report.ts";
import { filesOf, reportFilesOf } from "../verdict/report-files.ts";
import { Application } from "./application.ts";

const NETWORK = {
  urls: ["http://a", "http://b"],
  genesisHash: "ab",
  genesisText: "the genesis",
  keyText: "the key",
};
const PASSED = { outcome: "Passed", reasons: [], checks: [] } as const;
const UNTIL_OVER = 'until [ -e "$TIME_FAULTS_OVER_FILE" ]; do sleep 0.05; done';
const PATIENT = { timeout: 30_000 };

function applicationOf(words: readonly string[], timeoutMs = 30_000, allowsEarlyExit = false) {
  const [stop, now] = [new AbortController(), new AbortController()];
  const said: string[] = [];
  const env = { ...process.env, TIME_RPC_HEADERS: "of production", OWN: "kept" };
  const signals = { stop: stop.signal, now: now.signal };
  const say = (line: string) => void said.push(line);
  return {
    application: new Application({ words, timeoutMs, allowsEarlyExit, env, say, signals }),
    stop,
    now,
    said,
  };
}

async function started(script: string, timeoutMs?: number, allowsEarlyExit?: boolean) {
  const run = applicationOf(["sh", "-c", script], timeoutMs, allowsEarlyExit);
  await run.application.start(NETWORK);
  return run;
}

function isRunning(pid: string): boolean {
  const path = `/proc/${pid}/stat`;
  if (process.platform === "linux")
    return existsSync(path) && !/\) Z /.test(readFileSync(path, "utf8"));
  try {
    return process.kill(Number(pid), 0);
  } catch {
    return false;
  }
}

const verdictOf = ({ facts }: Application) => withApplication(PASSED, facts);

it("gives the command its network, tells it of the end, and removes its key", async () => {
  const { application } = await started(`
    echo "$TIME_KEY_FILE"; ls -l "$TIME_KEY_FILE" | cut -c1-10; cat "$TIME_KEY_FILE"; echo
    echo "$TIME_RPC_URL $TIME_RPC_URLS $TIME_GENESIS_HASH $OWN.$TIME_RPC_HEADERS"; ${UNTIL_OVER}`);
  application.noteStep("crash");
  await application.finish();
  const [keyFile = "", ...output] = application.facts.output;
  expect(output).toEqual(["-rw-------", "the key", "http://a http://a,http://b ab kept."]);
  expect(existsSync(dirname(keyFile))).toBe(false);
  expect(verdictOf(application)).toMatchObject({ outcome: "Passed", reasons: [] });
});

it("gives the command the genesis, and the step that began last", async () => {
  const { application } = await started(`
    cat "$TIME_GENESIS_FILE"; echo; [ -e "$TIME_STEP_FILE" ] || echo no step
    for step in first second; do
      until grep -qsx $step "$TIME_STEP_FILE"; do sleep 0.05; done; echo $step
    done`);
  const lastLine = () => application.facts.output.at(-1);
  await expect.poll(lastLine, PATIENT).toBe("no step");
  for (const step of ["first", "second"]) {
    application.noteStep(step);
    await expect.poll(lastLine, PATIENT).toBe(step);
  }
  await application.finish();
  expect(application.facts.output).toEqual(["the genesis", "no step", "first", "second"]);
});

it("uses no shell", async () => {
  const { application, said } = applicationOf(["echo", "$OWN; *"]);
  await application.start(NETWORK);
  await expect.poll(() => said, PATIENT).toContain("application | $OWN; *");
  await application.finish();
});

it.each([
  {
    script: "exit 0",
    isAllowed: true,
    outcome: "Inconclusive",
    observed: "exit code 0 before the first fault",
  },
  { script: "exit 3", outcome: "Failed", observed: "exit code 3 before the first fault" },
  {
    script: "exit 0",
    step: "first",
    outcome: "Inconclusive",
    observed: "exit code 0 before the faults were over",
  },
  { script: "exit 0", step: "first", isAllowed: true, outcome: "Passed", observed: "exit code 0" },
  {
    script: "kill -KILL $$",
    step: "first",
    isAllowed: true,
    outcome: "Failed",
    observed: "killed by SIGKILL",
  },
])("judges $observed as $outcome", async ({ script, step, isAllowed, outcome, observed }) => {
  const { application, said } = await started(script, undefined, isAllowed);
  if (step !== undefined) application.noteStep(step);
  await expect.poll(() => said.at(-1), PATIENT).toContain("the application ended");
  application.noteStep("second");
  await application.finish();
  const note = step && { note: expect.stringContaining("met no step after first") as string };
  expect(verdictOf(application)).toMatchObject({ outcome, checks: [{ observed, ...note }] });
});

it("fails a command that never ends, even if it then exits with 0", async () => {
  const { application } = await started("trap 'exit 0' TERM; echo up; sleep 600 & wait", 1);
  await expect.poll(() => application.facts.output, PATIENT).toEqual(["up"]);
  application.noteStep("crash");
  await application.finish();
  expect(verdictOf(application).reasons).toEqual([
    "Application: no exit 1ms after the faults, allowed exit code 0",
  ]);
});

it("leaves no child after Ctrl-C, even if it ignores SIGTERM or has its own session", async () => {
  const apart = process.platform === "linux" ? "setsid" : "";
  const { application, stop, now } = await started(
    `trap '' TERM; sleep 600 & a=$!; ${apart} sleep 600 & echo $$ $a $!; wait`,
  );
  await expect.poll(() => application.facts.output, PATIENT).toHaveLength(1);
  const pids = application.facts.output.join().split(" ");
  expect(pids.filter(isRunning)).toHaveLength(3);
  application.noteStep("crash");
  stop.abort();
  now.abort();
  await application.finish();
  expect(pids.filter(isRunning)).toEqual([]);
  expect(verdictOf(application).outcome).toBe("Inconclusive");
});

it("ends the children that a command leaves behind, and keeps the end of a flood", async () => {
  const { application } = await started("sleep 600 & seq 50000; printf $!");
  application.noteStep("crash");
  await application.finish();
  const { output } = application.facts;
  expect([output.length, output.at(-2), isRunning(output.at(-1) ?? "")]).toEqual([
    50,
    "50000",
    false,
  ]);
});

it("leaves neither the command nor its key if the run is killed", async () => {
  const script = `
    const { Application } = await import(${JSON.stringify(import.meta.resolve("./application.ts"))});
    const { signal } = new AbortController();
    const words = ["sh", "-c", 'echo $$ "$TIME_KEY_FILE"; exec sleep 600'];
    const options = { words, env: process.env, say: console.log, signals: { stop: signal, now: signal } };
    await new Application(options).start(${JSON.stringify(NETWORK)});`;
  const run = spawn(process.execPath, ["--input-type=module", "--eval", script], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let [pid, keyFile] = ["", ""];
  for await (const line of createInterface({ input: run.stdout })) {
    [, pid = "", keyFile = ""] = /^application \| (\d+) (.*)/.exec(line) ?? [];
    if (pid !== "") break;
  }
  expect([isRunning(pid), existsSync(keyFile)]).toEqual([true, true]);
  run.kill("SIGKILL");
  await expect.poll(() => [isRunning(pid), existsSync(keyFile)], PATIENT).toEqual([false, false]);
});

it("refuses a program that cannot start", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "timecoin-program-"));
  const script = join(folder.path, "script");
  expect(() => applicationOf(["node pay.js"])).toThrow('"node pay.js" is not a program in PATH');
  expect(() => applicationOf([folder.path])).toThrow("is not an executable file");
  writeFileSync(script, `#!${folder.path}/missing\n`, { mode: 0o755 });
  await expect(applicationOf([script]).application.start(NETWORK)).rejects.toMatchObject({
    code: "CHAOS_COMMAND",
  });
});

const FAILED: ApplicationFacts = {
  command: ["node", "<i>.js"],
  end: "Exit",
  exitCode: 1,
  signal: null,
  hasWaited: true,
  allowsEarlyExit: false,
  lastStep: "crash",
  timeoutMs: 1_000,
  output: ["</pre><script>", "]]> & more"],
};

it("shows the failure and the output as text in every report, also if made from report.json", async () => {
  const faults = [{ target: { count: 1 }, process: { action: "Kill" } }];
  const spec = ExperimentSpec.parse({ steps: [{ name: "crash", for: "20s", faults }] });
  const network = new ChaosTwin();
  const hooks = { stop: new AbortController().signal, say: () => undefined };
  const seen = await runExperiment({ spec, network, clock: network.clock, ...hooks });
  const run = { name: "trial", seed: 1, startedAt: "2026-01-01T00:00:00.000Z", replay: "again" };
  const { files } = reportFilesOf(run, spec, seen, FAILED);
  const text = "&lt;/pre&gt;&lt;script&gt;\n]]&gt; &amp; more";
  expect(files["report.html"]).toContain("<title>trial: Failed</title>");
  expect(files["report.html"]).toContain(`<pre>$ node '&lt;i&gt;.js'\n${text}</pre>`);
  expect(files["junit.xml"]).toContain(`>exit code 1, allowed exit code 0\n${text}\n`);
  const stored: Report = JSON.parse(reportFilesOf(run, spec, seen).files["report.json"]);
  expect(filesOf(withApplication(stored, FAILED))).toEqual(files);
});

it("does not blame the application if a fault did not end", () => {
  const steps = [{ injections: [{ isCleared: false }] }];
  expect(withApplication({ ...PASSED, steps }, FAILED).outcome).toBe("Inconclusive");
});
