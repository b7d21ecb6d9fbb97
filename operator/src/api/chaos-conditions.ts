/** The conditions of a TimeCoinChaos and their reasons. conditions.ts explains the format. */

export const CHAOS_CONDITIONS = {
  Accepted: {
    question: "May the experiment run on its network?",
    good: "True",
    reasons: {
      Valid: "No check rejects it.",
      NetworkMissing:
        "The network does not exist or is unreadable, or the spec names none and there are several.",
      InvalidExperiment:
        "A field is invalid, or a fault targets no member or too many. The message says which.",
      Refused:
        "The API server rejected a schedule's request to create or delete a run. The message quotes it.",
      NoFaultInjection: "The network's genesis does not allow fault injection.",
      NoChaosMesh:
        "A fault has via: ChaosMesh, but Chaos Mesh is not installed or the operator may not use it.",
      PolicyForbids: "The network's spec.chaos.policy forbids it.",
    },
  },
  Injected: {
    question: "Did every fault take effect, and was it cleared?",
    good: "True",
    reasons: {
      AllBit: "Every fault took effect, as measured before, during and after its step.",
      DidNotBite: "A fault had no effect.",
      NotCleared: "A fault was not cleared.",
      NotMeasured: "The run has not finished, or finished without measurements.",
    },
  },
  Complete: {
    question: "Is there a verdict?",
    good: "True",
    reasons: {
      Waiting: "The experiment is waiting for its network or its permit. The message says why.",
      Scheduled:
        "This is a schedule. Its runs are separate objects, and Passed reflects the latest one.",
      Starting: "The runner has not responded yet.",
      Running: "The experiment is running.",
      Finished: "The runner has reported its verdict.",
      Refused: "The experiment was not accepted, and nothing was done.",
      Aborted: "spec.abort was set.",
      DeadlineExceeded: "The experiment got no permit before its deadline.",
      PermitLost: "The network revoked the permit, or was deleted.",
      Restored: "The object was restored from a backup without a verdict, and will not run again.",
      RunnerFailed: "The runner did not start, hit an error, or exited without a verdict.",
    },
  },
  Passed: {
    question: "Did the network do what its protocol promises?",
    good: "True",
    reasons: {
      Passed: "Every check passed.",
      Failed: "A check failed. The message says which.",
      Inconclusive: "No check failed, but the run proves nothing.",
      NoVerdict: "The run has not finished.",
    },
  },
  Reconciling: {
    question: "Is the run waiting or in progress?",
    good: "False",
    reasons: {
      None: "The run has finished, or this is a schedule.",
      Waiting: "As in Complete.",
      Starting: "As in Complete.",
      Running: "As in Complete.",
    },
  },
  Stalled: {
    question: "Has the run ended without passing?",
    good: "False",
    reasons: {
      None: "The run passed or has not finished. The verdict of a run never stalls its schedule.",
      Failed: "As in Passed.",
      Inconclusive: "As in Passed.",
      Refused: "A schedule cannot create or delete its runs.",
    },
  },
} as const;
