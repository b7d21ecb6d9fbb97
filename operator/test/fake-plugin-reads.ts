/** Adds to the fake bucket what the plugin asks of `timed backup`: an end by time or height, `check`, and all chains. */
import {
  BackupGenesis,
  type ChainsFound,
  type GivenUp,
  type LastBlock,
} from "@timecoin/sdk/node/backup";
import type { JsonObject, KubeObject } from "../src/kube/types.ts";
import { nodeContainerIn, objectIn, textIn } from "../src/observe/object-facts.ts";
import type { BackupBench } from "./backup-bench.ts";
import { argsOf, type FakeBucket } from "./fake-bucket.ts";

interface End extends LastBlock {
  readonly id: string;
}

const flagOf = (pod: KubeObject, name: string): string | undefined =>
  argsOf(pod)
    .find((arg) => arg.startsWith(`--${name}=`))
    ?.replace(/^.*?=/, "");

/** The blocks of the current branch at which a restore can end, the oldest first. */
export function endsIn(
  { stored, shipped, givenUp }: FakeBucket,
  genesisHash: string | undefined,
): End[] {
  return stored
    .filter(({ backup }) => backup.genesisHash === genesisHash)
    .flatMap(({ backup }) =>
      [backup, ...shipped.after(backup).map(({ last }) => last)].map(
        ({ height, blockHash, blockTime }) => ({ id: backup.id, height, blockHash, blockTime }),
      ),
    )
    .filter(
      ({ height, blockTime }) =>
        !givenUp.some(({ after, until }) => height > after && blockTime <= until),
    );
}

/** Each later end has one payment. */
function givenUpOf(later: readonly End[]): GivenUp | undefined {
  const until = later.at(-1);
  const payments = later.slice(0, 20).map(({ height, blockTime, blockHash: txid }) => {
    return {
      height,
      blockTime,
      txid,
      outputCount: 1,
      outputs: [{ address: "TIME0thief", amount: "7" }],
    };
  });
  return until && { until, paymentCount: later.length, payments, validatorChanges: [] };
}

function chainsIn({ stored }: FakeBucket): ChainsFound {
  const newest = new Map(stored.map(({ backup }) => [backup.genesisHash, backup.blockTime]));
  return { chains: [...newest].map(([genesisHash, blockTime]) => ({ genesisHash, blockTime })) };
}

export function addPluginReads({ bucket, bench }: BackupBench): void {
  const run = bucket.end.bind(bucket);
  const { logs } = bench.fake;

  function readGenesis(pod: KubeObject): JsonObject {
    const [time, height] = [flagOf(pod, "to-time"), flagOf(pod, "until-height")];
    const ends = endsIn(bucket, flagOf(pod, "genesis-hash"));
    const end = ends.findLast((each) =>
      time === undefined
        ? `${each.height}` === height
        : Date.parse(each.blockTime) <= Date.parse(time),
    );
    if (time === undefined && end === undefined) return run(pod);
    const { id = "too-early", height: last = 0 } = end ?? {};
    const args = [...argsOf(pod), `--id=${flagOf(pod, "id") ?? id}`, `--until-height=${last}`];
    const state = run({ ...pod, spec: { containers: [{ ...nodeContainerIn(pod.spec), args }] } });
    const name = pod.metadata.name ?? "";
    const found = BackupGenesis.safeParse(logs.get(name)).data;
    if (found === undefined) return state;
    const series = found.series.map((each) => {
      const isChosen = each.name === found.backup.series;
      return { ...each, newestVerifiedId: isChosen ? found.backup.id : undefined };
    });
    const later = time === undefined ? [] : ends.filter((each) => each.height > last);
    logs.set(name, { ...found, series, givenUp: givenUpOf(later) });
    return state;
  }

  bucket.end = (pod) => {
    const [, command] = argsOf(pod);
    const name = pod.metadata.name ?? "";
    if (command === "genesis") return readGenesis(pod);
    const state = run(pod);
    const report = (): object =>
      JSON.parse(textIn(objectIn(state, "terminated"), "message")) as object;
    if (command === "check") logs.set(name, { provenBy: "Genesis", ...report() });
    if (command === "find-chain" && flagOf(pod, "chain-id") === undefined)
      logs.set(name, chainsIn(bucket));
    return state;
  };
}
