/**
 * The second program of the operator's image: the runner of an experiment with an Upgrade, as `time-cli chaos job` is
 * for the others (docs/design/experiments.md#upgrades). Its argument is the folder that the Job mounts.
 */

import { ClusterRunner } from "@timecoin/chaos/cluster/run-in-cluster";
import { obeySigtermAsFirstProcess } from "@timecoin/runtime/first-process";

obeySigtermAsFirstProcess();
const [folder = "."] = process.argv.slice(2);
await new ClusterRunner(folder, (line) => void process.stderr.write(`==> ${line}\n`)).serve();
