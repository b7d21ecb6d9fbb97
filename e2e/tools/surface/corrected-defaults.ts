// Defaults that differ from the snapshot on purpose. The snapshot keeps the value that was released, and the upgrade
// notes must contain each `notedAs`.

import type { CorrectedDefault } from "./surface.ts";

const MEMBER_TEMPLATES = [
  "template",
  "fullNodes[].template",
  "validators.groups[].template",
  "validators.members[]",
];

export const CORRECTED_DEFAULTS: readonly CorrectedDefault[] = [
  {
    entries: [
      ...MEMBER_TEMPLATES.map(
        (path) => `crds TimeCoinNetwork v1alpha1 spec.${path}.resources.requests.memory`,
      ),
      "pods member resources.requests.memory",
    ],
    now: "256Mi",
    reason: "A member uses 140 MiB at rest, so with a request of 128Mi it was evicted first.",
    notedAs: "`resources.requests.memory` of members",
  },
  {
    entries: ["charts timecoin-operator values.resources.requests.memory"],
    now: "192Mi",
    reason: "The operator uses more than 96Mi from about 50 members on.",
    notedAs: "`resources.requests.memory` of the operator's chart",
  },
  {
    entries: ["TimeCoinNetwork", "TimeCoinTask", "TimeCoinChaos"].map(
      (kind) => `crds ${kind} v1alpha1 status`,
    ),
    now: { observedGeneration: 0 },
    reason: "Without it, kstatus reports an object that no operator has seen as done.",
    notedAs: "`status.observedGeneration`",
  },
  {
    entries: ["crds TimeCoinNetwork v1alpha1 column Validators"],
    now: { jsonPath: ".status.validators.summary", priority: 0 },
    columnType: "string",
    reason: "It showed 3 for a set of 4 during each restart.",
    notedAs: "the column VALIDATORS",
  },
  {
    entries: ["crds TimeCoinNetwork v1alpha1 column Doing"],
    now: { jsonPath: ".status.doing", priority: 0 },
    reason: "It showed Complete beside a crash loop, and for a chain that never began.",
    notedAs: "the column DOING",
  },
  {
    entries: ["crds TimeCoinNetwork v1alpha1 column Margin"],
    now: { jsonPath: ".status.quorum.knownMargin", priority: 0 },
    reason: "It showed -3 on a healthy chain while a party's only member was down.",
    notedAs: "the column MARGIN",
  },
  {
    entries: ["http rpc idle timeout in seconds"],
    now: 620,
    reason: "Load balancers reuse an idle connection for up to 600 s, and fail if it was closed.",
    notedAs: "`rpc.idleTimeoutMs`",
  },
  {
    entries: ["config file.rpc.maxBatch", "config effective.rpc.maxBatch"],
    now: 100,
    reason:
      "Common clients send batches of 100 calls, and the size of the response has its own limit.",
    notedAs: "`rpc.maxBatch`",
  },
  {
    entries: ["config file.p2p.maxOutbound", "config effective.p2p.maxOutbound"],
    now: 256,
    reason: "With 64, a validator could not dial all others of a larger set.",
    notedAs: "`p2p.maxOutbound`",
  },
  {
    entries: ["commands time-cli wallet restore --gap"],
    now: 1_000,
    reason: "A shop's unpaid orders leave longer gaps, and the coins behind them were not found.",
    notedAs: "`--gap` of `wallet restore`",
  },
];
