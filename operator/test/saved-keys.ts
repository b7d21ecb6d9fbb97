import { SAVED_ANNOTATION } from "../src/desired/labels.ts";
import { YOUNG_KEY_MS } from "../src/observe/keys/key-age.ts";
import type { OperatorBench } from "./operator-bench.ts";

/** Lets a new Mainnet start: waits for its keys, and records them as saved, as `kubectl timecoin save-keys` does. */
export async function saveFirstKeys(bench: OperatorBench, network = "demo"): Promise<void> {
  await bench.converge(network);
  for (const name of bench.names("Secret"))
    bench.change("Secret", name, ({ metadata, ...secret }) => ({
      ...secret,
      metadata: {
        ...metadata,
        annotations: { ...metadata.annotations, [SAVED_ANNOTATION]: network },
      },
    }));
  bench.later(YOUNG_KEY_MS);
}
