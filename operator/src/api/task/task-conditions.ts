/** The conditions of a TimeCoinTask and their reasons: a part of the list in conditions.ts. */

export const TASK_CONDITIONS = {
  Complete: {
    question: "Is the task over?",
    good: "True",
    reasons: {
      Waiting: "It has not begun. The message says what it waits for.",
      Unsafe: "It makes no plan, because the plan could lose a block. It keeps looking.",
      AwaitingApproval: "Read status.plan. Then set spec.approvedPlan to status.planHash.",
      Running: "It runs. The message says what it does or waits for.",
      Failed: "A step has failed. Its member stays as it is, and the message says the way out.",
      Refused: "It cannot be done, and is not tried again. The message says why.",
      Done: "It is done.",
    },
  },
  Succeeded: {
    question: "Has the task done its work?",
    good: "True",
    reasons: {
      Done: "It has.",
      Refused: "It never will.",
      NotOver: "The task is not over.",
    },
  },
} as const;
