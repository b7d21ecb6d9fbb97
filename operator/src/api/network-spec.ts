/**
 * The spec of a TimeCoinNetwork: types, defaults, bounds and CEL rules. README.md has the steps to add a field. A field
 * is declared only if the operator acts on it; the API server prunes and reports all others. The objects are not
 * strict, so that an object stored by a newer version still parses after a downgrade.
 */

import { z } from "zod";
import { ExposeSchema } from "./access-spec.ts";
import { ADMISSION_FIELDS, AdmissionsSchema, OPEN_OR_ADMITTED } from "./admission-spec.ts";
import { AllocationSchema } from "./allocation-spec.ts";
import { BackupSpecSchema, RESTORE_RULES, RestoreSpecSchema } from "./backup-spec.ts";
import { ConsortiumSchema } from "./consortium-spec.ts";
import { COPY_IS_ANOTHER_CHAIN, COPY_RULES, CopyOfSchema } from "./copy-spec.ts";
import {
  EXTERNAL_RULES,
  ExternalPeersSchema,
  ExternalValidatorsSchema,
  GenesisFromSchema,
  LastStateRefSchema,
  MembershipModeSchema,
} from "./external-spec.ts";
import { FaucetSpecSchema } from "./faucet-spec.ts";
import { FOUNDING_RULES, GenesisAwaitedSchema } from "./founding-spec.ts";
import { FullNodeGroupSchema, ValidatorGroupsSchema } from "./group-spec.ts";
import { LIFECYCLE_FIELDS, MemberStatesSchema } from "./lifecycle-spec.ts";
import { ChaosPolicySchema, LatencySchema } from "./network-chaos.ts";
import { PlatformSchema } from "./platform-spec.ts";
import { RulesSpecSchema } from "./rules-spec.ts";
import { celDuration, duration, mapByName, rules, text } from "./schema-parts.ts";
import { SignerSpecSchema } from "./signer-spec.ts";
import { DiscardSchema, StartFromSchema } from "./storage-spec.ts";
import { TemplateSchema } from "./template-spec.ts";
import { DisruptionPolicySchema, UpgradeSchema } from "./upgrade-spec.ts";
import { VotesSpecSchema } from "./votes-spec.ts";

export { VALIDATOR_GROUP } from "./group-spec.ts";
export const MAX_NETWORK_NAME = 24;

/** An optional host and port, then lowercase names. A tag or a capital letter would otherwise fail only at the pull. */
const REPOSITORY =
  /^([a-zA-Z0-9][a-zA-Z0-9.-]*(:[0-9]+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*$/;

const TWO_DIGESTS =
  "differs from the digest in spec.image.tag. Remove spec.image.digest, or name the same digest in both";

const ImageFields = z.object({
  repository: text(
    255,
    REPOSITORY,
    "must be an image without its tag, e.g. registry.example/timed",
  ).describe("Image of the node, without its tag"),
  tag: text(
    200,
    /^[A-Za-z0-9_][A-Za-z0-9._-]{0,127}(@sha256:[0-9a-f]{64})?$/,
    "must be the tag of an image, e.g. 1.4.0, optionally followed by @sha256: and 64 hex digits",
  ).describe(
    "Tag of the image. TAG@sha256:… also pins it, as digest does. A change is rolled out one member at a time, as configured in spec.upgrade",
  ),
  digest: text(
    71,
    /^sha256:[0-9a-f]{64}$/,
    "must be sha256: and 64 hex digits, as the registry shows it",
  )
    .optional()
    .describe(
      "Digest of the image. If set, it decides what runs, and a new tag is ignored until the digest changes too",
    ),
  pullPolicy: z
    .enum(["IfNotPresent", "Always", "Never"])
    .default("IfNotPresent")
    .describe("When the kubelet pulls the image"),
  pullSecrets: z
    .array(z.object({ name: z.string().min(1).max(253).describe("Name of the Secret") }))
    .max(8)
    .default([])
    .describe("Secrets with registry credentials, in the same namespace")
    .meta(mapByName),
});

const ImageSchema = ImageFields.refine(
  ({ tag, digest }) => digest === undefined || !tag.includes("@") || tag.endsWith(`@${digest}`),
  { message: TWO_DIGESTS, path: ["digest"] },
).meta(
  rules({
    rule: "!has(self.digest) || !self.tag.contains('@') || self.tag.endsWith(self.digest)",
    message: TWO_DIGESTS,
    fieldPath: ".digest",
  }),
);

const GenesisCreateSchema = z
  .object({
    blockInterval: duration("1ms", "1h")
      .optional()
      .describe(
        "Minimum time between two blocks while transactions are pending. Defaults to 50ms for up to 31 validators, and 1s for more",
      ),
    emptyBlockInterval: duration("100ms", "1h")
      .default("1s")
      .describe("Time between two blocks while no transaction is pending"),
    faultInjection: z
      .boolean()
      .optional()
      .describe(
        "Allow injecting faults into members, which experiments require. The genesis then also funds their load",
      ),
    allocations: z
      .array(AllocationSchema)
      .max(256)
      .default([])
      .describe("The initial coins of the chain")
      .meta({ "x-kubernetes-list-type": "atomic" }),
    copyOf: CopyOfSchema,
    lastState: LastStateRefSchema,
    externalValidators: ExternalValidatorsSchema,
    ...ADMISSION_FIELDS,
  })
  .meta(
    rules(OPEN_OR_ADMITTED, {
      rule: `!has(self.blockInterval) || ${celDuration("self.blockInterval")} <= ${celDuration("self.emptyBlockInterval")}`,
      message: "blockInterval must not be above emptyBlockInterval",
    }),
  );

const CHAIN_RULES = rules(
  {
    rule: "self.genesis.create.allocations.all(a, a.address.startsWith(self.profile == 'Mainnet' ? 'TIME1' : 'TIME0'))",
    message: "addresses must start with TIME1 on Mainnet and with TIME0 elsewhere",
    fieldPath: ".genesis",
  },
  {
    rule: "self.profile != 'Mainnet' || !has(self.genesis.create.faultInjection) || !self.genesis.create.faultInjection",
    message: "faultInjection is not allowed on Mainnet",
    fieldPath: ".genesis.create.faultInjection",
  },
  ...COPY_RULES,
);

const ChainSchema = z
  .object({
    id: text(
      48,
      /^[a-z0-9][a-z0-9-]*$/,
      "must be lowercase letters, digits and dashes, e.g. demo-1",
    ).describe(
      "Id of the chain. The genesis hash covers it, and every signature covers the genesis hash",
    ),
    profile: z
      .enum(["Mainnet", "Testnet", "Devnet"])
      .describe("Kind of network. It determines the address prefix and the ports"),
    genesis: z
      .object({
        create: GenesisCreateSchema.prefault({}).describe("The parameters of a new genesis"),
        from: GenesisFromSchema,
        awaited: GenesisAwaitedSchema,
      })
      .prefault({})
      .describe("Where the genesis comes from"),
  })
  .describe("Settings that all members must agree on. Immutable once the genesis is created")
  .meta(CHAIN_RULES);

const ValidatorsSchema = z
  .object({
    replicas: z
      .int()
      .min(1)
      .max(100)
      .describe(
        "Number of validators. After a change, validators join or leave the running chain one at a time. On a Mainnet, a validator leaves only if it also has the state Leave in members. `kubectl scale` also sets it",
      )
      // A rule rejects 0 instead of `minimum`, whose error message could not point to spec.suspend.
      .meta({
        minimum: 0,
        ...rules({
          rule: "self >= 1",
          message: "must be at least 1; to stop all members, set spec.suspend to true",
        }),
      }),
    allowNoFaultTolerance: z
      .boolean()
      .default(false)
      .describe("Allow fewer than 4 validators. The chain then halts if any one of them stops"),
    groups: ValidatorGroupsSchema,
    members: MemberStatesSchema,
    signer: SignerSpecSchema,
    startFrom: StartFromSchema.describe(
      "Where a new validator starts syncing. Snapshot takes the latest state from its peers, without old blocks. Defaults to Snapshot if its group prunes or consortium.trustedBlock is set, and otherwise to Genesis",
    ),
    membership: z
      .object({
        mode: MembershipModeSchema,
        admissions: AdmissionsSchema,
        treasurySecretRef: z
          .object({ name: z.string().min(1).max(253).describe("Name of the Secret") })
          .optional()
          .describe(
            "Secret whose treasury.json is the key that pays for joins and exits. A new genesis waits for it. If unset, the operator creates NETWORK-treasury, and funds it in a new Testnet or Devnet genesis",
          ),
      })
      .prefault({})
      .describe("How validators join and leave a running chain"),
    keys: z
      .object({
        source: z
          .enum(["Generate", "Import"])
          .default("Generate")
          .describe(
            "Where validator keys come from. With Import, the operator generates none and waits for each Secret NETWORK-MEMBER-keys",
          ),
        deletionPolicy: z
          .enum(["Retain", "Delete"])
          .default("Retain")
          .describe(
            "What happens to the key Secrets when the network is deleted. Keys adopted from an earlier network are always kept, and so is the treasury of a chain with external validators",
          ),
      })
      .prefault({})
      .describe("The members' keys. Each is created once and never regenerated")
      .meta(
        rules({
          rule: "self.deletionPolicy == oldSelf.deletionPolicy",
          message:
            "keys.deletionPolicy cannot change, because the operator never writes to a key Secret. To keep the keys, delete the network with --cascade=orphan and apply it again with Retain",
        }),
      ),
  })
  .describe("The members that vote");

export const NetworkSpecSchema = z
  .object({
    operatorClass: z
      .string()
      .min(1)
      .max(63)
      .default("default")
      .describe("The operator started with this class manages the network")
      .meta(rules({ rule: "self == oldSelf", message: "operatorClass is immutable" })),
    ...LIFECYCLE_FIELDS,
    image: ImageSchema.describe("The image that all members run"),
    upgrade: UpgradeSchema.prefault({}).describe("How a new image is rolled out"),
    disruption: DisruptionPolicySchema.prefault({}).describe("Limits on planned disruptions"),
    chain: ChainSchema,
    expectedGenesisHash: text(64, /^[0-9a-f]{64}$/, "must be 64 lowercase hex digits")
      .optional()
      .describe(
        "The status.chain.genesisHash of the chain that this network must continue. Set it once the chain exists. In an empty cluster the operator then creates no keys and no genesis, and waits until you restore them, by hand or with spec.restore",
      ),
    rules: RulesSpecSchema,
    votes: VotesSpecSchema,
    validators: ValidatorsSchema,
    fullNodes: z
      .array(FullNodeGroupSchema)
      .max(16)
      .prefault([])
      .describe("Groups of full nodes")
      .meta(mapByName),
    template: TemplateSchema.prefault({}).describe(
      "Template for the pods and claims of all members",
    ),
    discardOldBlocksOf: DiscardSchema,
    expose: ExposeSchema.prefault({}).describe("External access to the members"),
    faucet: FaucetSpecSchema,
    backup: BackupSpecSchema,
    allowNoBackup: z
      .boolean()
      .optional()
      .describe(
        "Lets a new Mainnet begin without spec.backup. Its chain is then lost with the cluster, unless you back it up in another way",
      ),
    restore: RestoreSpecSchema,
    history: z
      .object({
        enabled: z
          .boolean()
          .optional()
          .describe(
            "Whether the members keep the index. Defaults to true. A change restarts them. A node image that lacks the config key history.enabled fails to start if this is false",
          ),
      })
      .optional()
      .describe(
        "The index of each address's payments, for listpayments and for subscriptions to an address",
      ),
    platform: PlatformSchema,
    externalPeers: ExternalPeersSchema,
    consortium: ConsortiumSchema,
    latency: LatencySchema,
    chaos: ChaosPolicySchema,
    logLevel: z
      .enum(["debug", "info", "warn", "error"])
      .optional()
      .describe(
        "Log level of the members. Defaults to info. A change restarts them; `kubectl timecoin log-level` does not",
      ),
    restartedAt: z
      .string()
      .max(40)
      .optional()
      .describe(
        "Setting a new time restarts all members one at a time, without losing the quorum. Removing the field restarts no member",
      )
      .meta({ format: "date-time" }),
  })
  .meta(
    rules(
      {
        rule: "self.validators.keys.deletionPolicy == 'Retain' || self.template.storage.deletionPolicy == 'Delete'",
        message:
          "claims cannot be kept without their keys: set template.storage.deletionPolicy to Delete, or validators.keys.deletionPolicy to Retain. To change the latter, delete the network with --cascade=orphan and apply it again",
      },
      ...EXTERNAL_RULES,
      ...FOUNDING_RULES,
      ...RESTORE_RULES,
      COPY_IS_ANOTHER_CHAIN,
    ),
  );

export type NetworkSpec = z.output<typeof NetworkSpecSchema>;
export type NetworkSpecInput = z.input<typeof NetworkSpecSchema>;
export type Profile = NetworkSpec["chain"]["profile"];
