/** Rooms without a platform module, a clock, randomness and async; .oxlintrc.json names the same. */
export const PURE_ROOMS: readonly string[] = [
  "node/src/types",
  "node/src/codec",
  "node/src/consensus",
  "node/src/genesis",
  "node/src/ledger",
  "node/src/mempool",
  "node/src/sync",
  "node/src/chaos/plan",
  "node/src/chaos/verdict",
  "operator/src/api",
  "operator/src/desired",
  "operator/src/plan",
  "operator/src/status",
];
