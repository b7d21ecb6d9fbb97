// Makes fixtures/rules-2-backup.tar.gz: a backup in the formats that came with rules version 2. Its chain has a change
// of the rules, an open approval, merged rewards and late precommits.

import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { fromRoot } from "../tools/network/product-images.ts";
import { LocalNetwork, TIME_CLI, TIMED } from "../tools/processes/local-network.ts";
import { run } from "../tools/run-command.ts";

const WAIT_MS = 120_000;
const archive = fromRoot("fixtures", "rules-2-backup.tar.gz");
if (existsSync(archive)) throw new Error(`${archive} exists, and a fixture is never replaced`);

const network = await LocalNetwork.create(4, { emptyBlockIntervalMs: 200, rewardSlotMs: 3_000 });
const program = (...args: readonly string[]) => run(process.execPath, args, { timeoutMs: WAIT_MS });

function propose(validator: number, value: string) {
  const payer = ["--key", network.paths.accountKey("account-1")];
  const voter = ["--validator-key", network.paths.validatorKey(`node-${validator}`)];
  const url = rpcUrlOf(network.node(0).plan);
  return program(TIME_CLI, "-r", url, "governance", "propose", "--set", value, ...payer, ...voter);
}

try {
  await network.startAndReach(2, WAIT_MS);
  for (const validator of [1, 2, 3]) await propose(validator, "minFee=0.00002");
  // A validator that is frozen for a moment signs its precommits late.
  for (let i = 0; i < 4; i++) {
    network.node(3).signal("SIGSTOP");
    await sleep(500);
    network.node(3).signal("SIGCONT");
    await sleep(1_000);
  }
  await propose(4, "maxSilentBlocks=1000");
  await network.node(0).end("SIGTERM");
  const data = join(network.paths.nodeDirectory("node-1"), "data");
  const backup = join(network.directory, "backup");
  const options = ["-d", data, "--genesis-file", network.paths.genesis, "--backup", backup];
  process.stdout.write((await program(TIMED, "chain", "save", ...options)).stdout);
  // LevelDB's LOG names paths of this machine.
  const omitted = ["--exclude=LOG", "--exclude=LOG.old"];
  await run("tar", ["-czf", archive, ...omitted, "-C", backup, "."], { timeoutMs: WAIT_MS });
} finally {
  await network.remove();
}
