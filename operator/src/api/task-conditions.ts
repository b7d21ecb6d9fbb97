/** The conditions of a TimeCoinTask and their reasons. conditions.ts explains the format. */

export const TASK_CONDITIONS = {
  Complete: {
    question: "Has the task finished?",
    good: "True",
    reasons: {
      Waiting: "The task has not started. The message says what it is waiting for.",
      Unsafe: "The task makes no plan, because the plan could lose a block. It keeps checking.",
      AwaitingApproval: "Read status.plan. Then set spec.approvedPlan to status.planHash.",
      Running: "The task is running. The message says what it is doing or waiting for.",
      Failed: "A step failed. The member is left as it is, and the message says how to recover.",
      Refused: "The task cannot be done, and is not retried. The message says why.",
      Done: "The task succeeded.",
    },
  },
  Succeeded: {
    question: "Did the task succeed?",
    good: "True",
    reasons: {
      Done: "The task succeeded.",
      Refused: "The task was refused, and is not retried.",
      NotOver: "The task has not finished.",
    },
  },
  Reconciling: {
    question: "Is the task waiting or in progress?",
    good: "False",
    reasons: {
      None: "The task has finished, or is Stalled.",
      Waiting: "As in Complete.",
      Unsafe: "As in Complete.",
      AwaitingApproval: "As in Complete.",
      Running: "As in Complete.",
    },
  },
  Stalled: {
    question: "Has the task failed?",
    good: "False",
    reasons: {
      None: "The task has not failed.",
      Failed: "As in Complete.",
      Refused: "As in Complete.",
    },
  },
} as const;
