/** A user who has validator keys in files, and imports them into the fake API server with the plugin. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { genesisValidatorOf, type MemberSeeds } from "@timecoin/protocol/genesis";
import type { KubeObject } from "../src/kube/types.ts";
import type { Kubectl } from "../src/plugin/kubectl.ts";
import { runPlugin } from "../src/plugin/program.ts";
import type { OperatorBench } from "./operator-bench.ts";

/** Fixed keys of the validator with this number. */
export const seedsOf = (number: number): MemberSeeds => ({
  validatorSeed: new Uint8Array(32).fill(number + 1),
  nodeSeed: new Uint8Array(32).fill(number + 101),
});

/** What `time-cli genesis member` writes for it, for the chain of the fixtures. */
export const entryOf = (number: number) =>
  genesisValidatorOf("demo-1", `outside${number}`, seedsOf(number));

/** Runs `kubectl timecoin import` for a member of the network `demo`. Returns all that it prints. */
export async function importAs(
  bench: OperatorBench,
  member: string,
  { validatorSeed, nodeSeed }: MemberSeeds,
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-import-"));
  const [validator, node] = [join(folder, "validator.json"), join(folder, "node.json")];
  writeFileSync(validator, formatSeed(validatorSeed));
  writeFileSync(node, formatSeed(nodeSeed));
  const run: Kubectl["run"] = async ([verb, , name], { input = "" } = {}) => {
    if (verb === "create") await bench.createForeign("Secret", JSON.parse(input) as KubeObject);
    return JSON.stringify(name === "demo" ? bench.object("TimeCoinNetwork", name) : { items: [] });
  };
  let printed = "";
  const print = (text: string) => void (printed += text);
  const io = { connect: () => ({ run }) as Kubectl, out: print, err: print };
  await runPlugin(io, ["import", "demo", member, "--validator-key", validator, "--node-key", node]);
  rmSync(folder, { recursive: true });
  return printed;
}

/** Whether a member's claim was granted a new sign state. */
export const isFirstStart = (bench: OperatorBench, member: string): boolean => {
  const pod = bench.object("Pod", `demo-${member}-0`);
  if (pod === undefined) throw new Error(`${member} has no pod`);
  return bench.cluster.firstStarts.hasBegun(pod);
};
