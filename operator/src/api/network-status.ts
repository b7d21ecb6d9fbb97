/**
 * The status of a TimeCoinNetwork: only what the operator observes itself. It is also the durable record of permits: a
 * disruption is written here before it starts, and a new leader resumes from it.
 */

import { z } from "zod";
import { RouteStatusSchema, SharedAddressSchema } from "./access-status.ts";
import { BackupStatusSchema, RestoreStatusSchema } from "./backup-spec.ts";
import { ConditionsSchema } from "./condition.ts";
import { conditionsHelp, NETWORK_CONDITIONS } from "./conditions.ts";
import { ConsortiumStatusSchema } from "./consortium-status.ts";
import { CopiedFromSchema } from "./copy-spec.ts";
import { FaucetStatusSchema } from "./faucet-spec.ts";
import { ExperimentPermitSchema } from "./network-chaos.ts";
import { NextStepsSchema } from "./next-steps.ts";
import { RulesStatusSchema } from "./rules-spec.ts";
import { atomic, dateTime } from "./schema-parts.ts";
import { SignersStatusSchema } from "./signer-spec.ts";
import { StorageStatusSchema } from "./storage-spec.ts";
import { RevokedRecipientsSchema, StoredKeysStatusSchema } from "./stored-keys.ts";
import { TaskPermitSchema } from "./task-permit.ts";
import { UpgradeStatusSchema } from "./upgrade-status.ts";
import { VotedOutSchema, VotesStatusSchema } from "./votes-spec.ts";

export const MAX_DISRUPTIONS = 32;

const count = (what: string) => z.int().min(0).describe(what);

export const DisruptionSchema = z.object({
  id: z.string().max(64).describe("Name of this permit"),
  kind: z.enum(["Rollout"]).describe("Why the member is stopped"),
  member: z.string().max(32).describe("The only member that may be stopped"),
  podUID: z.string().max(64).describe("UID of the only pod that may be evicted"),
  since: dateTime.describe("When the permit was granted"),
  deadline: dateTime.describe("After this time the permit is reported as overdue"),
});

export type Disruption = z.output<typeof DisruptionSchema>;

export const NetworkStatusSchema = z.object({
  observedGeneration: z
    .int()
    .min(0)
    .optional()
    .describe("Generation of the spec that this status reflects"),
  observedAt: dateTime
    .optional()
    .describe(
      "When the operator last observed the network. Updated at least once a minute; an older value means that the status is stale",
    ),
  operator: z
    .object({
      namespace: z.string().max(63).describe("Namespace in which it is installed"),
      renewedAt: dateTime.describe(
        "When it took the network, or last renewed that while observedAt did not change",
      ),
    })
    .optional()
    .describe(
      "The operator that serves the network. Another of the same class takes over after three minutes without a new observedAt or renewedAt",
    ),
  doing: z
    .string()
    .max(128)
    .optional()
    .describe(
      "Human-readable summary of what the operator is doing, or what is wrong. Complete when healthy",
    ),
  chain: z
    .object({
      genesisHash: z
        .string()
        .max(64)
        .optional()
        .describe(
          "Hash of the genesis, which identifies the chain. Absent while the genesis is being created",
        ),
      height: count("Height reached by more than a third of this network's validators").optional(),
      observedAt: dateTime.optional().describe("When height was read"),
      decidedHeight: count(
        "Highest height that more than a third of the validators have ever reported. It never decreases",
      ).optional(),
      trustedBlock: z
        .string()
        .max(90)
        .optional()
        .describe(
          "HEIGHT:HASH of a recent block that more than a third of the validators have, or that the light client has proven for a small party. A member without blocks trusts it",
        ),
    })
    .optional()
    .describe("The chain, as its members report it. Once this is set, spec.chain is immutable"),
  copiedFrom: CopiedFromSchema,
  rules: RulesStatusSchema.optional().describe(
    "The chain's rules, and the vote on spec.rules. Absent until there is a genesis",
  ),
  votes: VotesStatusSchema,
  votedOut: VotedOutSchema,
  voidKeyLost: z
    .array(z.string().max(32))
    .max(300)
    .optional()
    .describe(
      "Validators that have signed with an intact key since their keyLost was set. That declaration has no effect until it is removed and set again",
    )
    .meta(atomic),
  endpoints: z
    .object({
      rpc: z.string().max(200).describe("URL of JSON-RPC within the cluster"),
      ingress: z.string().max(300).optional().describe("URL of JSON-RPC through the Ingress"),
      peers: z
        .array(z.string().max(300))
        .max(300)
        .optional()
        .describe(
          "What a partner lists under nodes: NODEID@HOST:PORT of each exposed member, and NODEID of every other validator. Set with spec.consortium or spec.expose.p2p.type, also before the genesis",
        )
        .meta(atomic),
    })
    .optional()
    .describe("Addresses for clients and peers. The Ready condition says whether they are served"),
  consortium: ConsortiumStatusSchema,
  httpRoute: RouteStatusSchema,
  sharedAddress: SharedAddressSchema,
  faucet: FaucetStatusSchema,
  restorable: z
    .string()
    .max(64)
    .optional()
    .describe(
      "Yes if the bucket has the chain as spec.backup asks, and the keys are stored or saved. Otherwise NoBucket, KeysNotSaved, or the reason of the condition BackedUp",
    ),
  backup: BackupStatusSchema,
  restore: RestoreStatusSchema,
  storedKeys: StoredKeysStatusSchema,
  revoked: RevokedRecipientsSchema.optional(),
  expiresAt: dateTime.optional().describe("When spec.ttl expires and the network is deleted"),
  quorum: z
    .object({
      total: count("Voting power of all validators of the chain"),
      needed: count("Voting power needed to decide a block"),
      signing: count("Voting power that has signed recently"),
      margin: z.int().describe("signing minus needed. Below 0 no block is decided"),
      knownMargin: z
        .int()
        .optional()
        .describe(
          "The same, but absent while a party of a consortium cannot see its partners' votes",
        ),
      reserve: count("Additional validators that may fail during a planned disruption"),
      allowedDisruptions: count("Members that may be stopped now"),
    })
    .optional()
    .describe("Whether blocks can be decided, and how many validators may still fail"),
  validators: z
    .object({
      active: count("Members that vote, according to the chain"),
      // The CRDs are upgraded first, and the operator of 0.3.0 stops all changes if they lack a field that it writes.
      replicas: count("Written only by the operator of 0.3.0. Use active").optional(),
      ready: count("Of these, pods that are ready"),
      updated: count("Of these, pods that run the current spec, are ready and sign"),
      summary: z.string().max(16).optional().describe("Human-readable ready/active, e.g. 3/4"),
    })
    .optional()
    .describe("Validator counts"),
  signers: SignersStatusSchema,
  groups: z
    .array(
      z.object({
        name: z.string().max(12).describe("Name of the group"),
        role: z.enum(["Validator", "FullNode"]).describe("Role of its members"),
        desired: count("Number of members that the spec requests"),
        ready: count("Pods that are ready"),
        updated: count("Pods that run the current spec, are ready, and sign if they have a vote"),
      }),
    )
    .max(48)
    .optional()
    .describe("Member counts by group")
    .meta({ "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"] }),
  storage: StorageStatusSchema.optional().describe(
    "Who has the old blocks. Each TimeCoinNode has its member's free space",
  ),
  version: z
    .object({
      current: z
        .string()
        .max(128)
        .describe(
          "Image tag that all members run. Unchanged while a member restarts, and empty while they run different tags",
        ),
      target: z.string().max(128).describe("Image tag of the spec"),
    })
    .optional()
    .describe("The running and the desired version"),
  upgrade: UpgradeStatusSchema.optional().describe(
    "Which member should run which image. Absent until all members have decided blocks with one image",
  ),
  pinnedImages: z
    .array(z.string().max(512))
    .max(902)
    .optional()
    .describe("Images with the digest that their check pods resolved. The members run these")
    .meta({ "x-kubernetes-list-type": "atomic" }),
  exemptReferences: z
    .array(z.string().max(300))
    .max(4096)
    .optional()
    .describe(
      "Objects that the spec named under an operator before 0.4.0, and still names. They need no label grant.timecoin.dev/NETWORK",
    )
    .meta(atomic),
  disruptions: z
    .array(DisruptionSchema)
    .max(MAX_DISRUPTIONS)
    .optional()
    .describe(
      "Open permits to stop a member. Only the operator writes them, always as a whole list",
    )
    .meta({ "x-kubernetes-list-type": "atomic" }),
  experiment: ExperimentPermitSchema.optional(),
  task: TaskPermitSchema.optional(),
  nextSteps: NextStepsSchema,
  conditions: ConditionsSchema.optional().describe(conditionsHelp(NETWORK_CONDITIONS)),
});

export type NetworkStatus = z.output<typeof NetworkStatusSchema>;
