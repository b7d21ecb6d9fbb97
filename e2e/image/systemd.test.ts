// The units of docs/examples under a real systemd, installed as docs/examples/README.md says. The chain has two
// validators, so each block needs the vote of the one that the units run. The tests continue each other.

import { DAEMON_EXITS } from "@timecoin/runtime/daemon/daemon-exit-codes";
import { type NodeStatus, NodeStatusSchema } from "@timecoin/sdk/node/status-schema";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { blocksOf } from "../../tools/network/guides.ts";
import { SystemdMachine } from "../harness/systemd/machine.ts";

const PAGE = "examples/README.md";
const UNITS = ["timed", "timed-signer"];
const EXAMPLES = "/usr/local/lib/node_modules/@timecoin/node/lib/docs/examples";
const WAIT = { timeout: 180_000, interval: 500 };
const [makeSignerKeys = "", , writeReference = ""] = blocksOf(
  "guides/standalone/signer.md",
  "Move a validator to a signer",
  3,
);
/** The reader ends `journalctl --follow` with Ctrl-C. */
const startService = blocksOf(PAGE, "Start the service").join("").replace(" --follow", "");

/** Leaves the files of the reader's validator in its home, and runs the other validator as a plain service. */
const FOUND_CHAIN = `
  cp ${EXAMPLES}/{node.yaml,*.service} .
  time-cli keys generate wallet.json
  mkdir other
  for home in . other; do
    time-cli keys generate $home/node-key.json
    time-cli keys generate $home/validator-key.json
    time-cli genesis member --name "member-\${#home}" --chain-id demo-1 --out $home/member.json \\
      --validator-key $home/validator-key.json --node-key $home/node-key.json
  done
  cat > genesis.yaml <<END
chainId: demo-1
profile: Testnet
members: [member.json, other/member.json]
parameters: {emptyBlockIntervalMs: 1s}
allocations: [{address: $(time-cli keys show wallet.json --field testnetAddress), amount: "1000"}]
END
  time-cli genesis create --from genesis.yaml --out genesis.json
  sed -i '/nodeKeyFile/a\\  validatorKeyFile: validator-key.json' node.yaml
  cp node.yaml genesis.json other
  peer() { sed -i -E "s/\\w{40}@.*/$(time-cli keys show $2/node-key.json --field nodeId)@localhost:$3/" $1/node.yaml; }
  peer . other 24200
  peer other . 24100
  echo 'verifyThreads: 1' >> node.yaml
  timed init --config node.yaml
  timed init --config other/node.yaml
  cat > /etc/systemd/system/other.service <<END
[Service]
ExecStart=timed run --config /root/other/node.yaml --p2p-port 24200 --rpc-port 24201 --ops-port 24203
[Install]
WantedBy=multi-user.target
END
  systemctl enable --now other`;

let machine: SystemdMachine;

const propertyOf = async (unit: string, name: string): Promise<string> =>
  (await machine.type(`systemctl show ${unit} --property ${name} --value`)).trim();

async function status(): Promise<NodeStatus> {
  const request = 'console.log(await (await fetch("http://127.0.0.1:24103/status")).text())';
  return NodeStatusSchema.parse(JSON.parse(await machine.type(`node --eval '${request}'`)));
}

/** Several blocks, because the first may have been signed already. */
async function waitForNewBlocks(): Promise<void> {
  await expect.poll(status, WAIT).toBeDefined();
  const { height } = await status();
  await expect.poll(async () => (await status()).height, WAIT).toBeGreaterThan(height + 2);
}

/** A unit that systemd restarts is never `failed`, because these units have no start limit. */
async function expectFinalExit(unit: string, exit: keyof typeof DAEMON_EXITS): Promise<void> {
  await machine.type(`systemctl daemon-reload; systemctl restart ${unit}`);
  await expect.poll(() => propertyOf(unit, "ActiveState"), WAIT).toBe("failed");
  expect(await propertyOf(unit, "ExecMainStatus")).toBe(`${DAEMON_EXITS[exit].number}`);
}

beforeAll(async () => {
  machine = await SystemdMachine.create();
  await machine.installPackage();
  await machine.boot();
  await machine.type(FOUND_CHAIN);
});
afterAll(() => machine?.[Symbol.asyncDispose]());
beforeEach(({ onTestFailed }) =>
  onTestFailed(async () => console.log(await machine.type("journalctl --lines 40"))),
);

it("runs a validator with its key file", async () => {
  await machine.type(blocksOf(PAGE, "A systemd unit").join(""));
  await machine.type(blocksOf(PAGE, "A validator's unit").join(""));
  expect(await machine.type(startService)).toContain("Started timed.service");
  await waitForNewBlocks();
});

it("does not restart a signer whose ids are placeholders", async () => {
  await machine.type(
    `HOST=127.0.0.1 PORT=24006\n${makeSignerKeys}declare -p NODE_ID ADMIN_ID SIGNER > ids`,
  );
  await machine.type(blocksOf(PAGE, "A signer's unit").join(""));
  await expectFinalExit("timed-signer", "usage");
});

it("decides blocks through the signer", async () => {
  await machine.type(`. ./ids
    sed -i "s/NODE_ID/$NODE_ID/; s/ADMIN_ID/$ADMIN_ID/" /etc/systemd/system/timed-signer.service
    ${startService.replaceAll("timed", "timed-signer")}`);
  await expect
    .poll(() => machine.type("journalctl -u timed-signer"), WAIT)
    .toContain("signer listening");
  await machine.type(`. ./ids
    ${writeReference}
    ${blocksOf(PAGE, "Use the signer").join("")}`);
  await waitForNewBlocks();
  expect(await machine.type("time-cli status")).toContain("signer: available; the last signature");
});

it.each(UNITS)("confines %s, and systemd has no remark on its unit", async (unit) => {
  const pid = await propertyOf(unit, "MainPID");
  const facts = await machine.type(`cat /proc/${pid}/status`);
  for (const fact of [/^CapBnd:\s0+$/m, /^NoNewPrivs:\s1$/m, /^Seccomp:\s2$/m])
    expect(facts).toMatch(fact);
  expect(await machine.type(`findmnt --task ${pid} --noheadings --output OPTIONS /`)).toMatch(
    /^ro,/,
  );
  expect(await machine.type(`systemd-analyze verify ${unit}.service 2>&1`)).toBe("");
  // It fails above an exposure of 2 of 10.
  await machine.type(`systemd-analyze security --offline=yes --threshold=20 ${unit}.service`);
});

it("lets only each unit's user read its keys", async () => {
  const readableBy = (user: string) =>
    machine.type(
      `runuser -u ${user} -- find /etc/timecoin* -name '*-key.json' -readable | sort || true`,
    );
  expect(await readableBy("timecoin")).toBe(
    "/etc/timecoin/node-key.json\n/etc/timecoin/validator-key.json\n",
  );
  expect(await machine.type("cat /etc/timecoin/validator-key.json")).toBe(
    await machine.type("cat reference.json"),
  );
  expect(await readableBy("timecoin-signer")).toBe(
    "/etc/timecoin-signer/signer-key.json\n/etc/timecoin-signer/validator-key.json\n",
  );
  expect(await readableBy("nobody")).toBe("");
});

it("makes a load of payments final, and the sandboxes refuse nothing", async () => {
  const load = "time-cli --json load --key wallet.json --rate 100 --seconds 4 --drain 120";
  expect((JSON.parse(await machine.type(load)) as { final: number }).final).toBeGreaterThan(0);
  const journal = await machine.type("journalctl --unit 'timed*' --output cat");
  expect(journal).toContain("block committed");
  expect(journal).not.toMatch(/"level":"(error|fatal)"|\bE(PERM|ACCES|ROFS|AFNOSUPPORT)\b/);
});

it("reloads the node's log level", async () => {
  const pid = await propertyOf("timed", "MainPID");
  await machine.type(
    "echo 'log: {level: debug}' >> /etc/timecoin/node.yaml; systemctl reload timed",
  );
  await expect
    .poll(() => machine.type("journalctl -u timed -o cat"), WAIT)
    .toContain('"level":"debug"');
  expect(await propertyOf("timed", "MainPID")).toBe(pid);
});

it("keeps the node running if it is reloaded while it starts", async () => {
  await machine.type("systemctl restart timed; systemctl reload timed");
  await waitForNewBlocks();
});

it.each(UNITS)("restarts %s after a kill, and the chain continues", async (unit) => {
  const pid = await propertyOf(unit, "MainPID");
  await machine.type(`kill -KILL ${pid}`);
  await expect
    .poll(() => propertyOf(unit, "MainPID"), WAIT)
    .not.toMatch(new RegExp(`^(0|${pid})$`));
  await waitForNewBlocks();
});

it("stops the node before its signer at a shutdown, and starts both at the next boot", async () => {
  await machine.shutDown();
  await machine.boot();
  const journal = await machine.type(
    "journalctl --unit 'timed*' --identifier systemd --output cat",
  );
  expect(
    journal.match(/^(Stopping|Stopped) \S+|^\S+ (Deactivated|Failed) \w+/gm)?.slice(-6),
  ).toEqual(
    UNITS.flatMap((unit) => [
      `Stopping ${unit}.service`,
      `${unit}.service: Deactivated successfully`,
      `Stopped ${unit}.service`,
    ]),
  );
  await waitForNewBlocks();
  expect((await status()).self).toMatchObject({ signState: "kept" });
});

it("gives the node longer to stop than the node's own timeout", async () => {
  const config = await machine.type("timed config --config /etc/timecoin/node.yaml");
  const [, ownMs] = /^shutdownTimeoutMs\D+(\d+)/m.exec(config) ?? [];
  const [, seconds] = /^(\d+)s$/.exec(await propertyOf("timed", "TimeoutStopUSec")) ?? [];
  expect(Number(seconds) * 1000).toBeGreaterThan(Number(ownMs));
});

it.each(UNITS)("stops %s with exit code 0", async (unit) => {
  await machine.type(`systemctl stop ${unit}`);
  // The code 1 is CLD_EXITED, so no signal has ended the process.
  expect(
    await machine.type(`systemctl show ${unit} --property Result,ExecMainCode,ExecMainStatus`),
  ).toBe("Result=success\nExecMainCode=1\nExecMainStatus=0\n");
});

it("does not restart the node after an exit that a restart cannot fix", async () => {
  const { usage, halted, untrusting, outdated } = DAEMON_EXITS;
  expect(await propertyOf("timed", "RestartPreventExitStatus")).toBe(
    [usage, halted, untrusting, outdated].map(({ number }) => number).join(" "),
  );
  // A damaged marker halts the node too.
  await machine.type("echo {} | install -o timecoin /dev/stdin /var/lib/timecoin/halted.json");
  await expectFinalExit("timed", "halted");
});
