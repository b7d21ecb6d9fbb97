/** The features of the plan. Their order has no effect. README.md explains how to add one. */

import { proposeRoute } from "./access/propose.ts";
import {
  proposeBackups,
  proposeChainSearch,
  proposeRestore,
  proposeStoredKeys,
} from "./backup/propose.ts";
import { proposeCopy } from "./copy/propose.ts";
import type { Proposal } from "./decision.ts";
import { proposeBudget } from "./drain/propose.ts";
import { proposeFaucet } from "./faucet/propose.ts";
import { reportHealth } from "./health/propose.ts";
import { proposeCustody } from "./keys/propose.ts";
import { proposeLifecycle } from "./lifecycle/propose.ts";
import { proposeRecall, proposeScaling } from "./membership/propose.ts";
import { reportProgress } from "./pace.ts";
import { proposeExperiment, proposeRollout, proposeTask } from "./permits/propose.ts";
import { proposeRules } from "./rules/propose.ts";
import { proposeSigners } from "./signers/propose.ts";
import type { Situation } from "./situation.ts";
import { proposeStorage } from "./storage/propose.ts";
import { proposeUpgrade } from "./upgrade/propose.ts";
import { proposeObjects } from "./validation/propose.ts";
import { proposeVotes } from "./votes/propose.ts";

/** A pure function. It sees no proposal of another feature, and need not check whether its actions are blocked. */
export type Feature = (situation: Situation) => Proposal;

export const FEATURES: readonly Feature[] = [
  proposeBackups,
  proposeBudget,
  proposeChainSearch,
  proposeCopy,
  proposeCustody,
  proposeExperiment,
  proposeFaucet,
  proposeLifecycle,
  proposeObjects,
  proposeRecall,
  proposeRestore,
  proposeRollout,
  proposeRoute,
  proposeRules,
  proposeScaling,
  proposeSigners,
  proposeStorage,
  proposeStoredKeys,
  proposeTask,
  proposeUpgrade,
  proposeVotes,
  reportHealth,
  reportProgress,
];
