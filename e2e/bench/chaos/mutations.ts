// What chaos.mutation does to a good run of real daemons, and which check must fail by it.

import type { Observations, Payment, StepFacts } from "@timecoin/chaos/verdict/observations";

/** The members return a different response to this method, as a malicious build would. */
export type FalseResponse = readonly [
  check: string,
  what: string,
  method: string,
  from: RegExp,
  to: string,
];

export const FALSE_RESPONSES: readonly FalseResponse[] = [
  ["NoFork", "one block is altered", "getblockhash", /"result":"[0-9a-f]{8}/, '"result":"00000000'],
  [
    "NoFork",
    "a signature is invalid",
    "getcommit",
    /"signature":"[0-9a-f]{8}/,
    '"signature":"00000000',
  ],
  [
    "NoFork",
    "a certificate has no quorum",
    "getcommit",
    /"signers":\[\{.*?\},\{.*?\},/,
    '"signers":[',
  ],
  ["LostTransactions", "a payment is in no block", "getblock", /"tx":\[[^\]]+\]/, '"tx":[]'],
  [
    "EqualStateRoot",
    "the state differs",
    "getblockchaininfo",
    /"stateroot":"\w{8}/,
    '"stateroot":"00000000',
  ],
  [
    "CoinsConserved",
    "there are more coins",
    "getblockchaininfo",
    /(?<supply>"supply":\{[^}]*"satoshi":"\d+)/,
    "$<supply>0",
  ],
];

/** Longer than the run and each of its limits. */
const LATE_MS = 3_600_000;

const inSteps = (change: (step: StepFacts) => Partial<StepFacts>) => (seen: Observations) => ({
  steps: seen.steps.map((step) => ({ ...step, ...change(step) })),
});

const inPayments = (change: (payment: Payment) => Partial<Payment>) => (seen: Observations) => ({
  load: {
    withheld: 0,
    payments: (seen.load?.payments ?? []).map((one) => ({ ...one, ...change(one) })),
  },
});

const late = inPayments(({ dueAtMs }) => ({ dueAtMs: dueAtMs - LATE_MS }));
const stalled = ({ endedAtMs }: Observations) => ({ endedAtMs: endedAtMs + LATE_MS });
const afterTheEnd = inSteps(() => ({ startedAtMs: LATE_MS, endedAtMs: 2 * LATE_MS }));

/** No payment is in a block, and no block comes after this step has begun. */
const stalledIn = (step: string) => (seen: Observations) => {
  const fromMs = seen.steps.find(({ name }) => name === step)?.startedAtMs ?? 0;
  return {
    ...stalled(seen),
    ...inPayments(({ txid }) => ({ txid: `not ${txid}` }))(seen),
    head: seen.head.filter(({ atMs }) => atMs < fromMs),
  };
};

type Change = readonly [
  check: string,
  what: string,
  change: (seen: Observations) => Partial<Observations>,
];

/** Changes of what was observed. */
export const CHANGES: readonly Change[] = [
  [
    "MonotonicHeight",
    "a member goes back",
    ({ heights }) => ({ heights: { ...heights, "node-1": heights["node-1"]?.toReversed() ?? [] } }),
  ],
  [
    "OneWinner",
    "both payments of a pair are final",
    ({ chain, load }) => {
      const txids = load?.payments.flatMap(({ rival }) => rival ?? []) ?? [];
      const contents = chain.contents.map((block) => ({
        ...block,
        txids: [...block.txids, ...txids],
      }));
      return { chain: { ...chain, contents } };
    },
  ],
  ["InvalidRefused", "an invalid payment is accepted", inPayments(() => ({ isAccepted: true }))],
  [
    "ValidAccepted",
    "no payment is accepted",
    inPayments(({ txid }) => ({ txid: `not ${txid}`, isAccepted: false })),
  ],
  ["FinalityP50", "payments are late", late],
  ["FinalityP99", "payments are late", late],
  ["NoProgress", "the chain is halted", stalled],
  [
    "BlockIntervalP99",
    "the chain is halted",
    (seen) => ({ ...stalled(seen), head: seen.head.slice(0, 2) }),
  ],
  ...["crash", "roll"].flatMap((step) =>
    ["BlockIntervalP99", "FinalityP50", "FinalityP99"].map(
      (check): Change => [
        `${check} during ${step}`,
        "the chain halts in the step",
        stalledIn(step),
      ],
    ),
  ),
  ["Progress during crash", "no block comes in the step", afterTheEnd],
  ["Progress during roll", "no block comes in the step", afterTheEnd],
  ["Recovery", "no block comes after the step", afterTheEnd],
  ["CatchUp", "a member stays down", inSteps(() => ({ backMs: { "node-1": undefined } }))],
  ["ViewChange", "a view change is slow", inSteps(() => ({ viewChangesMs: [LATE_MS] }))],
  [
    "Healed",
    "links stay down",
    inSteps(({ injections }) => ({
      injections: injections.map((one) => ({ ...one, isHealed: false })),
    })),
  ],
  [
    "ChangeFinished",
    "a rollout gets stuck",
    inSteps(({ change }) => ({ change: change && { ...change, isFinished: false } })),
  ],
  [
    "AllMembersAnswer",
    "a member is gone",
    ({ chain }) => ({ chain: { ...chain, members: chain.members.slice(1) } }),
  ],
  ["NoCrash", "a member crashes", () => ({ crashes: ["node-1 ended with exit code 70"] })],
];
