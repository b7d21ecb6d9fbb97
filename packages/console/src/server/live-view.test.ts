import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { fakeStatus } from "@timecoin/sdk/test/fake-status";
import { expect, it } from "vitest";
import { liveViewOf, type Probe, type Probed } from "./live-view.ts";

const KEYS = ["a", "b", "c", "d"].map((digit) => digit.repeat(64));

function statusOf(
  index: number,
  changes: { height?: number; signed?: string[] } & Partial<NodeStatus["self"]> = {},
): Probe {
  const { height = 100, signed = KEYS, ...self } = changes;
  const status = fakeStatus();
  return {
    ...status,
    height,
    emptyBlockIntervalMs: 1_000,
    sync: { ...status.sync, state: "caughtUp" },
    validators: { ...status.validators, total: 4, quorum: 3, signedRecently: signed },
    self: {
      ...status.self,
      validator: true,
      publicKey: KEYS[index] ?? null,
      notSigning: null,
      ...self,
    },
  };
}

const viewOf = (probes: readonly Probe[], ageMs = 0) =>
  liveViewOf(
    probes.map(
      (probe, index): Probed => ({
        facts: { name: `val-${index}`, role: "Validator", publicKey: KEYS[index] },
        probe,
      }),
    ),
    ageMs,
  );
const statesOf = ({ members }: ReturnType<typeof viewOf>) => members.map(({ state }) => state);

it("does not count a member that has just signed and no longer responds", () => {
  const view = viewOf([
    statusOf(0),
    statusOf(1, { height: 98 }),
    { failure: "refused" },
    "pending",
  ]);
  expect(statesOf(view)).toEqual(["Signing", "Signing", "No response", "Checking"]);
  expect(view.chain).toMatchObject({ height: 100, isHalted: false, quorum: { signing: 3 } });
  expect(view.members[1]?.position?.lag).toBe(2);
});

it("counts validators of other parties by their signatures", () => {
  expect(viewOf([statusOf(0)]).chain?.quorum.signing).toBe(4);
});

it("does not take the signers from a member that is far behind", () => {
  const signed = KEYS.slice(0, 3);
  const view = viewOf([
    statusOf(0, { signed }),
    statusOf(1, { signed }),
    statusOf(2, { signed }),
    statusOf(3, { height: 50 }),
  ]);
  expect([view.chain?.quorum.signing, view.members[3]?.state]).toEqual([3, "Not signing"]);
});

it("counts in a halt who can sign, not who did", () => {
  const signed = KEYS.slice(1);
  const view = viewOf(
    [
      statusOf(0, { signed }),
      statusOf(1, { signed }),
      statusOf(2, { signed, notSigning: "lost" }),
      { failure: "" },
    ],
    6_000,
  );
  expect(view.chain).toMatchObject({ isHalted: true, quorum: { signing: 2 } });
  expect(statesOf(view)).toEqual(["Waiting", "Waiting", "Not signing", "No response"]);
});

it("shows no validator as signing once too few respond, before that counts as a halt", () => {
  const view = viewOf([statusOf(0), statusOf(1), { failure: "" }, { failure: "" }]);
  expect(view.chain?.isHalted).toBe(false);
  expect(statesOf(view)).toEqual(["Waiting", "Waiting", "No response", "No response"]);
});

it("names an experiment's fault, but not the latency of the network's spec", () => {
  const detailWith = (id: string) => {
    const probe = { ...(statusOf(0) as object), faults: [{ id, kind: "network" }] };
    return viewOf([probe as never]).members[0]?.detail;
  };
  expect(["chaos-1", "latency-1"].map(detailWith)).toEqual(["injected faults: network", ""]);
});

it("knows nothing of a chain whose members are all silent", () => {
  expect(viewOf([{ failure: "" }, "pending"]).chain).toBeUndefined();
});

it("names a signer's problem once, also while the member signs with a local key", () => {
  const problem = { code: "SIGNER_BACKEND", reason: "sealed" };
  const detail = "SIGNER_BACKEND: sealed";
  const signer = { address: "id@host:24006", problem, delayMs: 3 };
  const shown = { detail, signer: { address: signer.address, isFailing: true, delayMs: 3 } };
  const probes = [
    statusOf(0, { signer, notSigning: detail }),
    statusOf(1, { signer }),
    statusOf(2),
  ];
  expect(viewOf(probes).members).toMatchObject([
    { state: "Not signing", ...shown },
    { state: "Signing", ...shown },
    { detail: "", signer: undefined },
  ]);
});
