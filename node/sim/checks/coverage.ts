// Coverage counters, which show whether the rare paths of the protocol were taken. They are summed over all runs of a
// command. With `--covers`, a counter at zero is a failure.

export const COUNTERS = [
  /** An honest validator precommitted another block than before at one height. */
  "relocks",
  /** An honest leader proposed a block again whose polka is older than the round before. */
  "olderPolcs",
  /** A block was decided by precommits of a round that its node had left. */
  "olderCommits",
  /** A block was requested again after the first request failed. */
  "fetchedAgain",
  /** A validator was convicted, and left the set. */
  "setChanges",
  /** Runs that crossed the end of an epoch. */
  "epochs",
  /** Runs with a round above 5, and above 64. */
  "roundsAbove5",
  "roundsAbove64",
  /** A node held its signatures back. */
  "signHolds",
  /** A conflicting second vote arrived after its height was decided. */
  "lateEvidence",
  /** Runs in which some honest validators were permanently without a link to each other. */
  "deadLinks",
  /** Disks lost, and members that started late. */
  "wipes",
  "lateStarts",
  /** A client found its node's admission window closed; a high fee passed such a window. */
  "closedWindows",
  "outbids",
  /** A validator's own block was too full for a payment that it had admitted. */
  "missedTurns",
  /** A payment was forwarded to a coming leader; forwarded again; announced by gossip after that. */
  "forwards",
  "forwardsAgain",
  "overdueGossip",
  /** A validator that lacks a link prevoted nil as soon as its round began. */
  "skippedLeaders",
  /** A vote of a round above 0 went to one peer only. */
  "relayedLaterVotes",
  /** Runs in which an honest node sent a large block in parts. */
  "largeBlocks",
  /** A validator sent no status between two blocks. */
  "sparedStatuses",
  /** A decided block carried a late precommit; a reward absorbed the one before it. */
  "latePrecommits",
  "mergedRewards",
  /** A validator precommitted a block after it was decided. */
  "decidedPrecommits",
  /** A transaction of version 2 became final; it was a cancellation; its id had been paid before its marker ended. */
  "paymentsWithId",
  "cancellations",
  "reusedIds",
  /** An attempt was kept out by a marker; by its expiry. */
  "repeatedAttempts",
  "expiredAttempts",
  "deletedMarkers",
] as const;

/** Counters that only runs with rule changes can reach. */
const RULE_COUNTERS = [
  "activations",
  /** An admitted payment was pending when new rules made it invalid. */
  "outlawedPayments",
  /** Runs that ended before an unknown version, and honest nodes that needed an upgraded peer for the last block. */
  "unsupportedStops",
  "strandedNodes",
  /** A validator was removed for its silence; only its time limit kept one in the set. */
  "silentRemovals",
  "sparedByTime",
] as const;

/** Counters that only runs with signers can reach. */
export const SIGNER_COUNTERS = [
  /** Runs in which a node sent its signer a request. */
  "signerRuns",
  "lostRequests",
  "lostResponses",
  "lateRequests",
  "signerDeaths",
  "signerWipes",
  /** A request met a sealed back end, the lease of another connection, or a signature that its node lacks. */
  "sealedSigners",
  "busySigners",
  "signersAhead",
  "secondNodes",
  "stolenRequests",
  /** A validator left its signer, or returned to it. */
  "movedKeys",
] as const;

/** The counters of storage runs, which reach no others. */
const STORAGE_COUNTERS = [
  /** Runs in which a validator's newest signature in the ledger was more than three heights old. */
  "lateSigners",
  "crashedValidators",
  "frozenValidators",
  /** Runs in which a catch-up pruned all blocks that its node had before. */
  "prunedCatchUps",
  "lostBlocks",
  /** A new node loaded a snapshot; it found no suitable one, and followed an archive from block 1. */
  "snapshotJoins",
  "archiveJoins",
] as const;

/** Blocks of a Byzantine leader that an honest validator has refused, by what was forged in them. */
export const FORGERY_COUNTERS = [
  /** The culprits' candidate registers with the signature of the old admission key; it is ready after that. */
  "unapprovedRegistrations",
  "sleeperReadies",
  /** An approval that was revoked; that its key has given already; that is its key's 17th. */
  "replayedApprovals",
  "repeatedApprovals",
  "excessApprovals",
  /** A vote in an honest validator's name; of a replaced key or a candidate; before rules version 3. */
  "forgedVotes",
  "outsiderVotes",
  "earlyVotes",
  /** An honest validator is withdrawn with a culprit's key; in its owner's name; removed without any request. */
  "foreignWithdrawals",
  "forgedWithdrawals",
  "forgedEvictions",
] as const;

/** The counters of takeover runs, which need no others. */
export const TAKEOVER_COUNTERS = [
  /** What the majority and the owners achieved. */
  "admissionsByVote",
  "removalsByVote",
  "withdrawals",
  "adoptions",
  ...FORGERY_COUNTERS,
  /** An honest node refused such a forgery as a transaction. */
  "refusedRequests",
  /** A culprit approved with its key and again with the next one. */
  "rotatedApprovals",
  /** The target left although it had rotated meanwhile; although that block held a request of its own. */
  "rotatedTargets",
  "busyTargets",
  /** A removal waited for minValidators; for the end of an epoch whose changes a culprit's exit had used up. */
  "heldByMinimum",
  "usedUpEpochs",
  /** A culprit asked for the first change of an epoch while the target's departure waited. */
  "contestedEpochs",
  /** Runs with votes on members while a change of the rules was scheduled. */
  "votesBesideRules",
  /** Evidence convicted the target after it had left; the rest of its bond returned. */
  "lateConvictions",
  "returnedBonds",
  /** A node started from a state with votes on members: its own, or a snapshot. */
  "restartsWithVotes",
  "snapshotsWithVotes",
  "lightClients",
] as const;

const ALL_COUNTERS = [
  ...TAKEOVER_COUNTERS,
  ...COUNTERS,
  ...RULE_COUNTERS,
  ...SIGNER_COUNTERS,
  ...STORAGE_COUNTERS,
] as const;
export type Counter = (typeof ALL_COUNTERS)[number];

/** The counters that runs of this kind can reach. */
export const countersOf = ({
  rules,
  signers,
  storage,
  takeover,
}: {
  readonly takeover?: boolean | undefined;
  readonly storage?: boolean | undefined;
  readonly signers?: boolean | undefined;
  readonly rules?: boolean | undefined;
}): readonly Counter[] => [
  ...(takeover === true ? TAKEOVER_COUNTERS : storage === true ? STORAGE_COUNTERS : COUNTERS),
  ...(rules === true ? RULE_COUNTERS : []),
  ...(signers === true ? SIGNER_COUNTERS : []),
];

export type Counts = Readonly<Record<Counter, number>>;

export const NO_COUNTS = Object.fromEntries(ALL_COUNTERS.map((name) => [name, 0])) as Counts;

export const addCounts = (a: Counts, b: Counts): Counts =>
  Object.fromEntries(ALL_COUNTERS.map((name) => [name, a[name] + b[name]])) as Counts;

export class Coverage {
  readonly #counts: Record<Counter, number> = { ...NO_COUNTS };

  count(counter: Counter, by = 1): void {
    this.#counts[counter] += by;
  }

  /** Counts at most once per run. */
  once(counter: Counter): void {
    this.#counts[counter] = 1;
  }

  get counts(): Counts {
    return this.#counts;
  }
}
