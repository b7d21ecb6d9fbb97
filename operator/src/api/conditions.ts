/**
 * Every condition with its meaning and all its reasons. A reason that is not listed here does not compile, and
 * docs/reference/conditions.md is generated from these tables. An object always has all conditions of its kind. One
 * that does not apply has status Unknown and reason NotApplicable.
 */

interface ConditionDefinition {
  readonly question: string;
  /** The status when healthy. */
  readonly good: "True" | "False";
  readonly reasons: { readonly [reason: string]: string };
}

export type ConditionTable = Readonly<Record<string, ConditionDefinition>>;

const IMAGE_TOO_OLD = {
  ImageTooOld:
    "An image of the spec is older than the operator's previous release, so the members keep their pods. Or it lacks the chain's active or scheduled rules, and no member is changed to it.",
} as const;

const SPEC_FAULTS = {
  ...IMAGE_TOO_OLD,
  InvalidSpec:
    "The genesis parameters or allocations are invalid, the referenced genesis is missing or does not match, the latency map is invalid, a group that has validators was removed, no member would keep the old blocks, a node setting or an added part of the pods is refused, or this operator cannot read a field. Correct the spec in place.",
  Refused:
    "The API server, a quota or a missing object blocks the spec, or a request has been failing for 30 seconds. The message quotes the server. Or a peer address is invalid, and the message names it.",
} as const;

/** The upgrade faults that make a network not Ready. */
export const UNREADY_UPGRADES = {
  HeightPassed:
    "The chain reached spec.upgrade.atHeight before all members were set to stop there. They keep the old image.",
  ImageWithheld:
    "With spec.upgrade.atHeight, the spec's image may be wrong for the chain's current height. No member gets it.",
  ...IMAGE_TOO_OLD,
  Degraded: "A member failed with the new image, or finality degraded. No further member gets it.",
  RollingBack: "The new image failed. The members are returning to the previous one.",
  RolledBack: "The new image failed. All members run the previous one.",
} as const;

/** Reasons why the members do not get the spec's image. */
export const UPGRADE_FAULTS = {
  PreparationFailed:
    "The new image cannot be pulled, rejects the configuration, lacks the chain's rules, or differs between workers. No member gets the new image.",
  ...UNREADY_UPGRADES,
} as const;

const SUSPENSION = {
  Suspending: "spec.suspend is set, and some pods still exist.",
  Suspended: "spec.suspend has stopped all members.",
  Resuming: "The members are starting after a suspension.",
} as const;

const RESTORING = { Restoring: "spec.restore is under way. The message has the step." } as const;

const RESTORE_FAULTS = {
  AwaitingStatement:
    "spec.restore has no statement, so no validator signs. The message says how to continue.",
  RestoreFailed:
    "spec.restore has expired or was used before, the bucket cannot be read, or the backup is refused. The message has the cause.",
} as const;

const AWAITING_GENESIS = {
  AwaitingGenesis:
    "spec.chain.genesis.awaited is set, and from is not. No member starts until this party accepts a genesis. The message has the commands.",
} as const;

const COPYING = {
  Copying:
    "A pod reads the state that spec.chain.genesis.create.copyOf or lastState names. The genesis is created afterwards.",
} as const;

const COPY_FAILED = {
  CopyFailed:
    "The state that spec.chain.genesis.create.copyOf or lastState names cannot be read. The message has the cause. The operator retries, and the spec can be corrected in place.",
} as const;

const PAUSED = { Paused: "spec.paused blocks all changes by the operator." } as const;

const NOT_APPLICABLE = { NotApplicable: "The condition does not apply." } as const;

/** Reasons that a condition copies from another one. */
const same = <const Name extends string>(type: string, ...reasons: readonly Name[]) =>
  Object.fromEntries(reasons.map((reason) => [reason, `As in ${type}.`])) as Record<Name, string>;

export const NETWORK_CONDITIONS = {
  Ready: {
    question: "Does the network match its spec and decide blocks?",
    good: "True",
    reasons: {
      Ready: "The network matches its spec and decides blocks.",
      Creating: "The members are starting for the first time.",
      ...AWAITING_GENESIS,
      ...COPYING,
      ...COPY_FAILED,
      ...RESTORING,
      ...RESTORE_FAULTS,
      ...SUSPENSION,
      MemberFailing:
        "A member has not served, or a validator has not signed, for 30 seconds. The others continue. With more than 31 validators, this reason remains for two minutes after the last failure.",
      NoRpcEndpoint:
        "No member that spec.expose.rpc.servedBy selects is ready, so clients get no response. The chain continues.",
      LatencyNotSet:
        "Applying spec.latency to a validator has been failing for a minute. The message says why.",
      ...UNREADY_UPGRADES,
    },
  },
  Accepted: {
    question: "Can the operator act on the spec, given the existing objects?",
    good: "True",
    reasons: {
      Valid: "The spec can be applied.",
      CrdOutdated:
        "The CRD is older than the operator and lacks a status field. Nothing is changed until you upgrade the timecoin-crds chart.",
      ...SPEC_FAULTS,
      EarlierNetwork:
        "Objects of a deleted network with this name still exist. The network starts once they are gone.",
      BeingDeleted:
        "A claim or key of a member that has never started is being deleted. The member starts once it is gone.",
      GenesisMismatch:
        "The genesis is missing, unreadable or not that of spec.expectedGenesisHash, or it or a claim belongs to another chain. The message says what to restore, or how to begin a new chain.",
      BucketUnchecked:
        "A new network with spec.backup begins its chain only if the bucket has no chain with the same id. A pod is looking for one, or the bucket cannot be read.",
      DuplicateKey:
        "Two members hold the same key, in this network or in two networks of one chain. The message names both.",
      KeyMissing:
        "A validator's key is missing, damaged, or not imported yet. The message names its Secret.",
      KeysNotSaved:
        "A new Mainnet waits for its first start until its keys are saved to a file, or stored in the bucket. The message has the command or the cause.",
      StateLost:
        "A validator's claim is lost, and with it the sign state. The message says how to recover and, if all are lost, how to begin a new chain. Never use an old copy of the volume.",
    },
  },
  Quorate: {
    question: "Is the chain deciding blocks?",
    good: "True",
    reasons: {
      CommitsFresh: "Enough members report a recent block that at least one of them is honest.",
      NotStarted: "There is no genesis or no first block yet.",
      Suspended: SUSPENSION.Suspended,
      NoRecentCommit:
        "No block was decided for too long, or too few validators run or can sign for one.",
      ProbesUnanswered: "Too few validators respond to determine the state.",
    },
  },
  FaultTolerant: {
    question: "Does the chain survive the failure of one more validator, machine, zone or region?",
    good: "True",
    reasons: {
      ReserveHeld: "The chain survives one more failure.",
      NoReserve: "Too few validators are signing, or no blocks are being decided.",
      TooFewValidators: "Fewer than four validators tolerate no fault.",
      PartyTooLarge: "One party of the consortium has a third or more of the validators.",
      DomainTooLarge: "One machine, zone or region has a third or more of the validators.",
      ProbesUnanswered: "Too few validators respond to determine the state.",
      ...NOT_APPLICABLE,
    },
  },
  Progressing: {
    question: "Is the operator updating members to the current spec?",
    good: "False",
    reasons: {
      Complete: "The operator has nothing to change. Ready says whether the network works.",
      Creating: "The members are starting for the first time.",
      ...AWAITING_GENESIS,
      ...COPYING,
      ...COPY_FAILED,
      Preparing:
        "A new image is being pulled and checked on the members' workers, or the image is checking new settings.",
      RollingOut: "Members are being replaced, one at a time.",
      RunningTask: "A TimeCoinTask holds the permit. Its status shows its progress.",
      AwaitingHeight:
        "Members are set to stop after spec.upgrade.atHeight, and the chain has not reached it yet.",
      Switching:
        "The chain has reached spec.upgrade.atHeight. The members are switching to the new image.",
      Held: "spec.upgrade.hold stops further members from getting the new image.",
      DigestUnchanged:
        "spec.image has a new tag beside a digest that the network already has under another tag. The tag is ignored, and no member restarts for it.",
      ...UPGRADE_FAULTS,
      ...SUSPENSION,
      ...PAUSED,
      Scaling:
        "Validators are joining or leaving the chain, one at a time. The message names the validator and what it is waiting for.",
      AwaitingSupport:
        "The vote on spec.rules waits for a member whose image lacks the version, or for a validator that is not connected.",
      Voting:
        "The network's validators approve spec.rules or spec.votes, or revoke an approval, one at a time.",
      AwaitingApprovals:
        "The network's validators have approved spec.rules, and external ones must too. The message has the command.",
      AwaitingActivation: "A quorum has approved spec.rules, and their height is not reached yet.",
      RulesRefused:
        "The chain cannot get spec.rules: their version is too low, their height has passed, a later vote has overruled them, other parties have outvoted them, the treasury cannot pay, or the image of a new network lacks them. Or a new network needs spec.rules, because its images cannot be checked.",
      ...SPEC_FAULTS,
    },
  },
  DisruptionBlocked: {
    question: "Is a change waiting because no member can be stopped safely?",
    good: "False",
    reasons: {
      None: "No change is waiting, or only briefly.",
      QuorumReserve: "Too few other validators are signing.",
      AwaitingTurn:
        "A validator is stopped only in its party's turn. The message says when that begins.",
      ProbeUnanswered: "A member did not respond in time.",
      ...PAUSED,
      ExperimentRunning: "An experiment holds the permit. Wait for its verdict, or abort it.",
      TaskRunning: "A task holds the permit. Wait for it to finish, or delete it.",
      DataAtRisk:
        "A claim, key, genesis or TimeCoinNode was deleted while its pod is running. Save it first: docs/incidents/README.md.",
      FinalityDegraded: "No blocks are being decided.",
      EvictionRefused: "A PodDisruptionBudget blocks the eviction. `kubectl get pdb` shows which.",
      DrainWaits:
        "A validator cannot leave a cordoned worker. The message says why; see docs/guides/kubernetes/drain.md.",
      ControllerBehind:
        "Kubernetes has not processed a change to a StatefulSet. Check kube-controller-manager.",
      MemberCatchingUp: "The replaced member has not caught up yet.",
      MemberNotStarting: "The replaced member cannot start. Correct the spec.",
      ...SPEC_FAULTS,
    },
  },
  ScaleRefused: {
    question: "Is scaling to the requested number of validators blocked?",
    good: "False",
    reasons: {
      None: "Scaling is not blocked, or only briefly.",
      BelowMinimum: "The chain is at its minimum number of validators. Raise replicas.",
      BelowReserve:
        "Fewer validators could not maintain spec.disruption.reserve. Raise replicas, or lower the reserve.",
      SurplusNotNamed:
        "A Mainnet has more validators than replicas or a group's weight allows. None leaves until you give it the state Leave. The message has the command.",
      KeyMissing: "The key of the next validator is not imported yet.",
      KeyUnusable: "The imported key of the next validator cannot be used. The message says why.",
      AwaitingRegistration:
        "membership.mode is Manual, and a member's key is not registered on the chain yet. The message has the command.",
      AwaitingKeyStorage:
        "spec.backup.keys is set, and the new validator's key is not in the bucket yet. The message has the cause.",
      AwaitingAdmission:
        "A new validator needs the approvals of other parties, or the chain's admission key is not the treasury's key. The message says what to send to whom.",
      AwaitingExit:
        "membership.mode is Manual, and a member that should leave is still in the validator set. The message has the command.",
      AwaitingRemoval: "A validator's key is lost, and the chain has yet to remove that validator.",
      RemovalNeedsVote:
        "A validator's key is lost, and its removal needs other rules, an entry in spec.votes.remove, or the approval of other parties. The message has the step.",
      TreasuryMissing:
        "The treasury's Secret does not exist or has no key, or a lost treasury was the admission key.",
      TreasuryEmpty:
        "The treasury has insufficient funds. The message says how much to send to which address.",
      ChainRefused: "The chain rejected the request. The message quotes the reason.",
      ExperimentRunning: "An experiment holds the permit. Wait for its verdict, or abort it.",
      TaskRunning: "A task holds the permit. Wait for it to finish, or delete it.",
      DataAtRisk:
        "Removing the next validator's pod would lose its data. Save it first: docs/incidents/README.md.",
      LastCompleteCopy:
        "The next validator to leave may have the last copy of the old blocks. Let an archive sync, or set spec.discardOldBlocksOf.",
      AwaitingTurn:
        "A validator leaves only in its party's turn. The message says when that begins.",
      RolloutOpen: "A member that was stopped for a rollout is not back yet.",
      QuorumReserve: "Too few other validators are signing.",
      FinalityDegraded: "No blocks are being decided.",
      ProbeUnanswered:
        "Too few members report the validator set, or have just confirmed that they are signing.",
    },
  },
  DiskFull: {
    question: "Is a member down because its disk is full?",
    good: "False",
    reasons: {
      None: "No member has exited with a full disk.",
      DiskFull:
        "The members that the message names cannot write: docs/runbooks/disk-almost-full.md.",
    },
  },
  StorageAtRisk: {
    question: "Does a disk, or the last copy of the old blocks, need attention?",
    good: "False",
    reasons: {
      None: "Nothing needs attention.",
      MoveUnfinished: "A Move task was deleted, and has left its transfer claim. Create it again.",
      CannotExpand:
        "The StorageClass, a quota or the storage driver refuses to expand a PVC. The message has the cause.",
      LastCompleteCopy:
        "No member that keeps all blocks is known to have them. Until one has, nobody prunes, and removed full nodes stay.",
      LoadFailed:
        "Members lack old blocks, and for two minutes the attempts to load them from the bucket have failed. The message has the cause.",
      DiskLow:
        "A member has less than a tenth of its disk free, or less than half and seven days, and its claim does not grow.",
    },
  },
  MembershipAtRisk: {
    question: "Was a validator voted out, or can one party of a consortium add validators alone?",
    good: "False",
    reasons: {
      None: "No validator of this network was voted out, and it has no consortium in which one party can admit.",
      VotedOut:
        "A quorum has removed a validator of this network. It keeps its key and its data, and is replaced only once you give it state Leave.",
      SingleKeyAdmits:
        "The holder of the admission key could take over the consortium's chain. The message has the spec.rules that adopt admission by vote.",
      AnyoneMayJoin:
        "Anyone with enough coins could take over the consortium's chain. The message has the spec.rules that adopt admission by vote.",
    },
  },
  RulesOutdated: {
    question: "Should the chain vote for a newer version of the rules?",
    good: "False",
    reasons: {
      None: "The chain follows rules version 4 or later, or has not begun.",
      UpgradeNeeded:
        "The chain should vote for rules version 4, under which the ledger accepts each payment once. A member's image lacks that version, so upgrade it first.",
      VoteNeeded:
        "The members can follow rules version 4. The message has the spec.rules that start the vote. The operator never starts it by itself.",
      VoteUnderWay:
        "spec.rules name version 4, or a quorum has approved it. status.rules shows what the change waits for.",
    },
  },
  BackedUp: {
    question: "Does the bucket have the backups that spec.backup asks for?",
    good: "True",
    reasons: {
      Verified: "The last backup was written and read back. status.backup.last describes it.",
      NoBackupYet:
        "This network has not verified a backup in this bucket yet, or has shipped no block yet.",
      Failed:
        "The last backup has failed, or cannot start, for example without its Secret. The message has the cause.",
      Late: "A scheduled backup is missing after a period of the schedule or after spec.backup.timeout, and after at least ten minutes.",
      Lagging:
        "Continuous backup is on, and the bucket is more than a minute and one interval behind the chain. The message has the cause.",
      BlocksMissing:
        "The last backup is verified, but the bucket has lost older blocks that the backup's source no longer has.",
      DeletionFailed: "The last backup is verified, but older ones could not be deleted.",
      InvalidSpec: "spec.backup.schedule names no time.",
      NotApplicable: "spec.backup is not set.",
    },
  },
  KeysSaved: {
    question: "Were the validators' keys saved outside the cluster?",
    good: "True",
    reasons: {
      Saved:
        "Each validator's Secret was saved with `kubectl timecoin save-keys`, or was imported.",
      Stored: "The bucket has the current keys, encrypted for spec.backup.keys.recipients.",
      Storing:
        "The operator uploads the keys. It does so after a change of the keys or the recipients, after each backup, and at least once a day.",
      StoreFailed: "The upload of spec.backup.keys has failed. The message has the cause.",
      FormerRecipients:
        "The bucket has the current keys, but a recipient that was removed from spec.backup.keys still opens earlier files.",
      NeverSaved: "The Secrets that the message names would be lost with the namespace.",
      NotApplicable: "No validator has a key, or the unsaved keys are those of a Devnet.",
    },
  },
  Reconciling: {
    question: "Is a creation or a change in progress?",
    good: "False",
    reasons: {
      None: "Nothing is in progress, or the network is Stalled.",
      ...same(
        "Progressing",
        "Creating",
        "AwaitingGenesis",
        "Copying",
        "Preparing",
        "RollingOut",
        "RunningTask",
        "AwaitingHeight",
        "Switching",
        "RollingBack",
        "Scaling",
        "AwaitingSupport",
        "Voting",
        "AwaitingApprovals",
        "AwaitingActivation",
        "Suspending",
        "Resuming",
      ),
      ...same("Accepted", "EarlierNetwork", "BeingDeleted"),
      ...same("Ready", "Restoring"),
      KeyMissing: "A new network is waiting for its imported keys.",
      NotStarted: "The chain has no first block yet.",
      Paused: "A change is pending, and spec.paused blocks it.",
      AwaitingPodDeletion:
        "The network cannot spare a validator, so the change waits until you delete the pods.",
      MembersStarting: "The spec is applied, but not every member has become ready since.",
      Retrying: "A request to the API server failed before the spec was fully applied.",
    },
  },
  Stalled: {
    question: "Does the network need manual intervention to reach its spec?",
    good: "False",
    reasons: {
      None: "No intervention is needed.",
      ...same(
        "Accepted",
        "InvalidSpec",
        "Refused",
        "CrdOutdated",
        "GenesisMismatch",
        "DuplicateKey",
        "KeyMissing",
        "StateLost",
      ),
      ...same(
        "Progressing",
        "PreparationFailed",
        "HeightPassed",
        "ImageWithheld",
        "ImageTooOld",
        "Degraded",
        "RolledBack",
        "RulesRefused",
        "DigestUnchanged",
      ),
      ...same(
        "ScaleRefused",
        "BelowMinimum",
        "BelowReserve",
        "SurplusNotNamed",
        "KeyUnusable",
        "RemovalNeedsVote",
        "TreasuryMissing",
        "TreasuryEmpty",
      ),
      ...same("Ready", "AwaitingStatement", "RestoreFailed", "CopyFailed"),
      NoProgress:
        "The network is not Ready, and has made no progress for ten minutes, or for one minute if only a person can remove the cause. A Ready network also gets this reason if a join or an exit has been blocked for ten minutes, or one minute after its task has failed. A halted network reports its halt before an empty treasury or a removal by other parties, because both need a block. The operator keeps trying. A network that is suspended, paused, in an experiment or waiting for its genesis does not get this reason.",
      DataAtRisk: "A change is pending, and DisruptionBlocked names data that must be saved first.",
    },
  },
} as const satisfies ConditionTable;

export const NODE_CONDITIONS = {
  Ready: {
    question: "Is the member serving and caught up?",
    good: "True",
    reasons: {
      Ready:
        "The member is serving. If the chain is halted or has not started, the message says so.",
      NoPod: "The member has no pod.",
      Fenced: "The member is fenced by spec.validators.members.",
      Suspended: SUSPENSION.Suspended,
      Stopping: "The pod is terminating.",
      Waiting: "The pod cannot start. The message has the reason of the kubelet or the scheduler.",
      NotReady: "The pod is running but not ready.",
      Crashing:
        "The container is running, but has crashed repeatedly, most recently within the last minute.",
      NoPeers:
        "The member has had no peer connection for 30 seconds. Likely causes are a DNS failure, or a NetworkPolicy that denies DNS or the p2p port.",
      DiskFull: "The node has exited because its disk is full.",
      Halted: "The node has halted and needs manual intervention.",
    },
  },
  Signing: {
    question: "Is the validator signing?",
    good: "True",
    reasons: {
      SignedRecently: "The validator signed a recent height.",
      NotSigning: "The validator signed none of the recent heights.",
      SignerUnavailable: "The validator gets no signatures from its signer. The message says why.",
      StateLost: "The validator has lost its sign state, and is waiting.",
      NotVoting: "The validator has no vote: it is joining, has left, or was ejected.",
      Unanswered: "The validator does not respond.",
      ...NOT_APPLICABLE,
    },
  },
} as const satisfies ConditionTable;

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
      SharedChain:
        "The network has spec.consortium, and an experiment needs all validators in one network.",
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
      ...same("Complete", "Waiting", "Starting", "Running"),
    },
  },
  Stalled: {
    question: "Has the run ended without passing?",
    good: "False",
    reasons: {
      None: "The run passed or has not finished. The verdict of a run never stalls its schedule.",
      ...same("Passed", "Failed", "Inconclusive"),
      Refused: "A schedule cannot create or delete its runs.",
    },
  },
} as const satisfies ConditionTable;

export const TASK_CONDITIONS = {
  Complete: {
    question: "Has the task finished?",
    good: "True",
    reasons: {
      Waiting: "The task has not started. The message says what it is waiting for.",
      Unsafe: "The task makes no plan, because the plan could lose a block. It keeps checking.",
      AwaitingApproval: "Read status.plan. Then set spec.approvedPlan to status.planHash.",
      Running: "The task is running. The message says what it is doing or waiting for.",
      Failed:
        "A step failed, or has made no progress for 10 minutes. The member is left as it is, and the message says how to recover.",
      Refused:
        "The task cannot be done, or could stop none of its members for 10 minutes. It is not retried. The message says why.",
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
      ...same("Complete", "Waiting", "Unsafe", "AwaitingApproval", "Running"),
    },
  },
  Stalled: {
    question: "Has the task failed?",
    good: "False",
    reasons: {
      None: "The task has not failed.",
      ...same("Complete", "Failed", "Refused"),
    },
  },
} as const satisfies ConditionTable;

type ReasonsOf<Table extends ConditionTable> = {
  [Type in keyof Table]: keyof Table[Type]["reasons"];
}[keyof Table];

/** The conditions that plan/ computes. status/ derives Reconciling and Stalled only from these. */
export type ConditionType = Exclude<
  keyof typeof NETWORK_CONDITIONS,
  "Reconciling" | "Stalled" | "BackedUp" | "KeysSaved"
>;
export type Reason =
  | ReasonsOf<typeof NETWORK_CONDITIONS>
  | ReasonsOf<typeof NODE_CONDITIONS>
  | ReasonsOf<typeof TASK_CONDITIONS>
  | ReasonsOf<typeof CHAOS_CONDITIONS>;

/** The description of a kind's conditions in `kubectl explain`. */
export const conditionsHelp = (table: ConditionTable): string =>
  Object.entries(table)
    .map(([type, { question, good }]) => `${type}: ${question} ${good} when healthy.`)
    .join(" ");
