// Checks the units in docs/examples with systemd-analyze, and runs their commands with a real node and signer. No systemd
// runs here, so the sandbox is checked but not applied.

import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { DAEMON_EXITS } from "@timecoin/runtime/daemon/daemon-exit-codes";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { fromRoot } from "../../tools/network/product-images.ts";
import { LocalNetwork } from "../harness/processes/local-network.ts";
import { Reader } from "../harness/processes/reader.ts";
import { systemdAnalyze } from "../harness/processes/systemd-analyze.ts";

const WAIT_MS = 60_000;

function unitOf(file: string) {
  const unit = readFileSync(fromRoot("docs/examples", file), "utf8");
  const setting = (name: string): string => {
    const [, value] = new RegExp(`^${name}=(.*)$`, "m").exec(unit.replaceAll("\\\n", " ")) ?? [];
    if (value === undefined) throw new Error(`${file} has no ${name}`);
    return value;
  };
  /** ExecStart in the unit's environment, with the reader's directory in place of the machine's. */
  const execStart = (state = "state"): string =>
    `export ${setting("Environment")}\n${setting("ExecStart")
      .replace(/^\S+/, "timed")
      .replaceAll(`/etc/${setting("User")}`, reader.directory)
      .replace(`/var/lib/${setting("StateDirectory")}`, own(state))}`;
  const noRestart = setting("RestartPreventExitStatus").split(" ").map(Number);
  return { file, unit, setting, execStart, noRestart };
}

const [NODE, SIGNER] = [unitOf("timed.service"), unitOf("timed-signer.service")];

let reader: Reader;
const own = (...parts: readonly string[]): string => join(reader.directory, ...parts);

beforeAll(async () => {
  reader = await Reader.create();
});
afterAll(() => reader.remove());

describe.each([NODE, SIGNER])("systemd-analyze of $file", ({ file, unit }) => {
  /** Analyzes the unit in a root directory that has only what it refers to. */
  async function analyze(text: string, ...args: readonly string[]) {
    const programs = unit.match(/(?<=^Exec\w+=)\S+/gm) ?? [];
    const files = {
      [`/etc/systemd/system/${file}`]: text,
      "/etc/systemd/system/sysinit.target": "[Unit]\nDefaultDependencies=no\n",
      ...Object.fromEntries(programs.map((program) => [program, ""])),
    };
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(own("root", path)), { recursive: true });
      writeFileSync(own("root", path), content, { mode: path.includes("/bin/") ? 0o755 : 0o644 });
    }
    return await systemdAnalyze([...args, `--root=${own("root")}`, file]);
  }

  it("verifies the unit without a remark", async () => {
    expect(await analyze(unit, "verify")).toEqual({ exitCode: 0, stdout: "", stderr: "" });
  });

  it("would report a mistyped setting", async () => {
    const { stderr } = await analyze(unit.replace("ProtectHome", "ProtectHouse"), "verify");
    expect(stderr).toContain("ProtectHouse");
  });

  it("rates its exposure at 2 of 10, or lower", async () => {
    const { exitCode, stdout } = await analyze(unit, "security", "--offline=yes", "--threshold=20");
    expect(stdout).toContain(`Overall exposure level for ${file}`);
    expect(exitCode, stdout).toBe(0);
  });
});

describe("the unit's node", () => {
  const { setting, execStart, noRestart } = NODE;
  let network: LocalNetwork;

  const exitCodeWith = async (flags: string): Promise<number> => {
    const ports = "--p2p-host 127.0.0.1 --p2p-port 0 --rpc-port 0 --ops-port 0";
    return Number(await reader.type(`${execStart()} ${ports} ${flags} >&2 || echo $?`));
  };

  beforeAll(async () => {
    network = await LocalNetwork.create(1, { emptyBlockIntervalMs: 200 });
    const peer = network.node(0);
    peer.start();
    await peer.waitForHeight(1, WAIT_MS);
    const { nodeId } = await peer.rpc<{ nodeId: string }>("getnetworkinfo");
    const config = readFileSync(fromRoot("docs/examples/node.yaml"), "utf8")
      .replace("profile: Testnet", "profile: Devnet")
      .replace(/\w{40}@\S+/, `${nodeId}@${peer.plan.host}:${peer.plan.p2pPort}`);
    writeFileSync(own("node.yaml"), config);
    cpSync(network.paths.genesis, own("genesis.json"));
    await reader.type("time-cli keys generate node-key.json");
  });
  afterAll(() => network.remove());

  it("syncs with ExecStart, reloads with ExecReload, and exits with 0 at KillSignal", async () => {
    await reader.start(`echo $$ > pid\n${execStart()}`);
    await reader.type(`export MAINPID=$(cat pid)\n${setting("ExecReload")}`);
    await expect.poll(() => reader.log()).toContain("reloaded");
    const exit = await reader.end(setting("KillSignal") as NodeJS.Signals);
    expect(exit).toEqual({ code: DAEMON_EXITS.stopped.number, signal: null });
  });

  it("gets a longer stop timeout from systemd than its own", async () => {
    const printed = await reader.type("timed config --config node.yaml");
    const [, shutdownTimeoutMs] = /^shutdownTimeoutMs\D+(\d+)/m.exec(printed) ?? [];
    expect(Number(setting("TimeoutStopSec")) * 1000).toBeGreaterThan(Number(shutdownTimeoutMs));
  });

  it("is restarted after every failure that a restart can fix", () => {
    const restarted = Object.entries(DAEMON_EXITS)
      .filter(([, { number }]) => number !== 0 && !noRestart.includes(number))
      .map(([name]) => name);
    expect(setting("Restart")).toBe("on-failure");
    expect(restarted).toEqual(["refused", "fatal", "interrupted"]);
  });

  it("is not restarted after a wrong flag, with a halt marker, or with too old a genesis", async () => {
    const usage = await exitCodeWith("--no-such-flag");
    // A damaged marker halts the node too.
    writeFileSync(own("state", "halted.json"), "{}");
    const halted = await exitCodeWith("");
    rmSync(own("state"), { recursive: true });
    // A Devnet skips the check.
    const genesis = JSON.parse(readFileSync(own("genesis.json"), "utf8")) as object;
    const old = { ...genesis, profile: "Testnet", timeMs: Date.UTC(2020, 0) };
    writeFileSync(own("old.json"), JSON.stringify(old));
    const untrusting = await exitCodeWith("--profile Testnet --genesis-file old.json");
    // rules-guide.test.ts gets a node to exit with the last one.
    expect([usage, halted, untrusting, DAEMON_EXITS.outdated.number]).toEqual(noRestart);
  });
});

describe("the unit's signer", () => {
  const { setting, execStart, noRestart } = SIGNER;
  const cli = async (line: string) => JSON.parse(await reader.type(`time-cli --json ${line}`));

  it("has the node's sandbox, and another user", () => {
    expect(SIGNER.unit).toContain(NODE.unit.slice(NODE.unit.indexOf("CapabilityBoundingSet=")));
    for (const name of ["User", "Group"]) expect(setting(name)).not.toBe(NODE.setting(name));
  });

  it("responds to its administrator after ExecStart, and exits with 0 at KillSignal", async () => {
    const [signer, validator, admin] = await Promise.all(
      ["signer", "validator", "admin"].map((name) => cli(`keys generate ${name}-key.json`)),
    );
    const port = reader.plan.p2pPort;
    const start = execStart("signer")
      .replace("NODE_ID", "ab".repeat(20))
      .replace("ADMIN_ID", admin.nodeId);
    const ended = reader.type(`${start} --port ${port} > signer.log & echo $! > pid\nwait $!`);
    await using cleanUp = new AsyncDisposableStack();
    cleanUp.defer(async () => {
      process.kill(Number(readFileSync(own("pid"), "utf8")), setting("KillSignal"));
      await expect(ended).resolves.toBe("");
    });
    await expect.poll(() => readFileSync(own("signer.log"), "utf8")).toContain("signer listening");
    const at = `--signer ${signer.nodeId}@127.0.0.1:${port} --signer-identity admin-key.json`;
    expect(await cli(`signer key ${at}`)).toMatchObject({ publicKey: validator.publicKey });
  });

  it("is not restarted while its ids are placeholders", async () => {
    expect([Number(await reader.type(`${execStart("signer")} >&2 || echo $?`))]).toEqual(noRestart);
  });
});
