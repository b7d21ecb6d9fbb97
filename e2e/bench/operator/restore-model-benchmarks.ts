// operator.restores: the operator's controllers against a model of losses and restores (operator/test/model). Then each
// fault below is planted, and the model must notice.

import { runProgram } from "../../tools/run-command.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";

const HISTORIES = 300;
const CUSTODY = "plan/keys/custody.ts";

/** Files of operator/src, each with a text in it and its replacement. */
export const RESTORE_FAULTS: Readonly<
  Record<string, readonly (readonly [string, string, string])[]>
> = {
  "pods have --init": [
    ["desired/pod-template.ts", "input, trustFlags(trust))", 'input, ["--init"])'],
    ["observe/object-facts.ts", 'args.includes("--init")', "false"],
  ],
  "a restored claim is a first one": [
    ["plan/facts.ts", "genesis.genesis.firstClaims[name] === claim.uid", "true"],
  ],
  "a copy of a pod runs timed init": [["desired/bound-pod.ts", "process.exit(1);", ""]],
  "any profile begins again": [[CUSTODY, 'spec.chain.profile === "Devnet" && ', ""]],
  "a backup is ignored": [[CUSTODY, " && facts.backup === undefined", ""]],
  "keys that have served a chain are ignored": [
    [CUSTODY, "identity.signsFor !== undefined", "false"],
  ],
  "the expected genesis is ignored": [
    [CUSTODY, "if (spec.expectedGenesisHash !== undefined) return false;", ""],
  ],
  "a restored request counts": [["api/network.ts", "=== identity.uid", "!== undefined"]],
};

interface Trial {
  readonly histories: number;
  readonly failure: string;
}

async function measureRestores(say: Say, scale: number): Promise<Measurement> {
  const trial = async (changes: readonly string[]) => {
    const args = ["operator/test/model/restore-trial.ts", `${HISTORIES * scale}`, ...changes];
    return JSON.parse((await runProgram(args, say)).stdout) as Trial;
  };
  const { histories, failure } = await trial([]);
  if (failure !== "") return { figure: failure, pass: false, detail: `in history ${histories}` };
  const faults = Object.entries(RESTORE_FAULTS);
  const lines: string[] = [];
  let noticed = 0;
  for (const [name, changes] of faults) {
    const planted = await trial(changes.flat());
    lines.push(`${name}: ${planted.failure || "not noticed"} (history ${planted.histories})`);
    say(lines.at(-1) ?? "");
    noticed += Number(planted.failure.includes("twice") || planted.failure.includes("unasked"));
  }
  return {
    figure: `${histories} histories, none unsafe; ${noticed} of ${faults.length} planted faults noticed`,
    pass: scale === 1 && noticed === faults.length,
    detail: lines.join("\n"),
  };
}

export const OPERATOR_RESTORE_BENCHMARKS: readonly Benchmark[] = [
  {
    name: "operator.restores",
    target: `${HISTORIES} histories: no key signs twice, no chain begins again unasked, each planted fault is noticed`,
    what: "the controllers against a model in which any objects of any earlier moment come back, with or without their volumes",
    measure: measureRestores,
  },
];
