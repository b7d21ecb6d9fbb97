import { expect, it, vi } from "vitest";
import { runPlugin } from "../program.ts";

const TIME = "2027-01-01T00:00:00Z";

const stalledNetwork = (state: string, action: string): object => ({
  apiVersion: "timecoin.dev/v1alpha1",
  kind: "TimeCoinNetwork",
  metadata: {
    name: "demo",
    namespace: "demo",
    uid: "1",
    resourceVersion: "1",
    generation: 1,
    creationTimestamp: TIME,
  },
  spec: {
    image: { repository: "timed", tag: "1" },
    chain: { id: "demo", profile: "Devnet" },
    validators: { replicas: 4 },
    expectedGenesisHash: "0".repeat(64),
    restore: {
      requestedAt: TIME,
      bucket: { endpoint: "https://s3.invalid", name: "backups", secretRef: { name: "bucket" } },
    },
  },
  status: {
    observedGeneration: 1,
    restore: { state, message: state },
    nextSteps: [{ action, message: action }],
    conditions: [
      {
        type: "Stalled",
        status: "True",
        reason: "KeyMissing",
        message: "a key is gone",
        observedGeneration: 1,
        lastTransitionTime: TIME,
      },
    ],
  },
});

it.each([
  ["AwaitTask", "demo: Restored"],
  ["RestoreKeys", "PLUGIN_RESTORE_STALLED"],
])("a restore whose next step is %s for minutes ends with %s", async (action, expected) => {
  let [minutes, text] = [0, ""];
  using _clock = vi.spyOn(performance, "now").mockImplementation(() => minutes * 60_000);
  const network = (): object => stalledNetwork(++minutes > 3 ? "Restored" : "Restoring", action);
  const run = (args: readonly string[]) =>
    Promise.resolve(JSON.stringify(args.includes("timecoinnetworks") ? network() : { items: [] }));
  const refuse = () => Promise.reject(new Error("unexpected call"));
  const connect = () => ({ run, show: refuse, forward: refuse, proxy: refuse });
  const out = (more: string): void => void (text += more);
  await runPlugin({ connect, out, err: out, readLine: refuse }, ["restore", "demo"]);
  expect(text).toContain(expected);
});
