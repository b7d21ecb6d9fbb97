import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { fakeStatus } from "@timecoin/sdk/test/fake-status";
import { expect, it } from "vitest";
import type { Absence } from "../api.ts";
import { type Evidence, liveViewOf, type Probe, type Probed } from "./live-view.ts";

const KEYS = ["a", "b", "c", "d"].map((digit) => digit.repeat(64));
const HALTED = { ageMs: 6_000 };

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

const viewOf = (probes: readonly Probe[], evidence: Evidence = { ageMs: 0 }) =>
  liveViewOf(
    probes.map(
      (probe, index): Probed => ({
        facts: { name: `val-${index}`, role: "Validator", publicKey: KEYS[index] },
        probe,
      }),
    ),
    evidence,
  );
const statesOf = ({ members }: ReturnType<typeof viewOf>) => members.map(({ state }) => state);

const all = () => KEYS.map((_, index) => statusOf(index));

it("does not count a member that has just signed and no longer responds", () => {
  const view = viewOf([statusOf(0), statusOf(1, { height: 98 }), { failure: "" }, statusOf(3)]);
  expect(statesOf(view)).toEqual(["Signing", "Signing", "No response", "Signing"]);
  expect(view.chain).toMatchObject({ height: 100, state: "Deciding", quorum: { signing: 3 } });
  expect(view.members[1]?.position?.lag).toBe(2);
});

it.each([
  [0, "Unknown"],
  [12_000, "Halted"],
])("takes a member that is still asked for unknown, %d ms after a block", (ageMs, state) => {
  const view = viewOf([statusOf(0), statusOf(1), { failure: "" }, "pending"], { ageMs });
  expect(view.chain).toMatchObject({ state, quorum: { signing: 2, unknown: 1 } });
  expect(view.members.map(({ tone }) => tone)).not.toContain("good");
});

it("shows nothing as healthy without the age of the newest block, or without a block", () => {
  const undated = viewOf(all(), {});
  expect(undated.chain).toMatchObject({ state: "Unknown", quorum: { signing: 0, unknown: 4 } });
  const unstarted = viewOf([statusOf(0, { height: 0 })], HALTED);
  expect(unstarted.chain?.state).toBe("NotStarted");
  for (const { tone } of [...undated.members, ...unstarted.members]) expect(tone).not.toBe("good");
});

it("counts only one part of a split network, if the parts have all validators", () => {
  const parts = [
    ["val-0", "val-1"],
    ["val-2", "val-3"],
  ];
  expect(viewOf(all(), { ...HALTED, parts }).chain).toMatchObject({
    parts,
    quorum: { signing: 2 },
  });
  const ofOneParty = viewOf(all().slice(0, 3), { ...HALTED, parts }).chain;
  expect(ofOneParty).toMatchObject({ parts: undefined, quorum: { signing: 3, unknown: 1 } });
  const returned = viewOf(all(), { ...HALTED, parts: [["val-0"], ["val-1"]] }).chain;
  expect(returned).toMatchObject({ parts: undefined, quorum: { signing: 4 } });
});

it("takes a planned absence for no failure", () => {
  const shown = (absence: Absence, probe: Probe = { failure: "it has no pod" }) => {
    const facts = { name: "val-0", role: "Validator", absence } as const;
    const { tone, state, detail } = liveViewOf([{ facts, probe }], {}).members[0] ?? {};
    return [tone, state, detail];
  };
  expect(shown({ plan: "Restarting", detail: "" })).toEqual(["busy", "Restarting", ""]);
  const waiting = statusOf(0, { notSigning: "it waits" });
  expect(shown({ plan: "Restarting", detail: "" }, waiting)[0]).toBe("busy");
  expect(shown({ detail: "Crashing" })).toEqual(["bad", "No response", "Crashing"]);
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
    HALTED,
  );
  expect(view.chain).toMatchObject({ state: "Halted", quorum: { signing: 2 } });
  expect(statesOf(view)).toEqual(["Waiting", "Waiting", "Not signing", "No response"]);
});

it("shows no validator as signing once too few respond, before that counts as a halt", () => {
  const view = viewOf([statusOf(0), statusOf(1), { failure: "" }, { failure: "" }]);
  expect(view.chain?.state).toBe("NoQuorum");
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
