/** The fields of a network's spec for a chain with external validators (docs/design/parties.md#external-validators). */
import { TIERS } from "@timecoin/protocol/types/tiers";
import { z } from "zod";
import { AWAITED } from "./founding-spec.ts";
import { atomic, mapByName, type Rule, text } from "./schema-parts.ts";

export const hex = (digits: number) =>
  text(digits, new RegExp(`^[0-9a-f]{${digits}}$`), `must be ${digits} lowercase hex digits`);

export const GenesisFromSchema = z
  .object({
    configMapRef: z
      .object({
        name: z.string().min(1).max(253).describe("Name of the ConfigMap"),
        key: z
          .string()
          .min(1)
          .max(253)
          .default("genesis.json")
          .describe("Key of the genesis file in the ConfigMap"),
      })
      .describe(
        "The ConfigMap with the genesis file, in the same namespace. With awaited, it also has parties.json. The operator copies the genesis once",
      ),
    sha256: hex(64).describe("SHA-256 of the file, as sha256sum prints it"),
  })
  .optional()
  .describe("The genesis of an existing chain, or the awaited one. If set, create is not used");

export const LastStateRefSchema = z
  .object({
    configMapRef: z
      .object({ name: z.string().min(1).max(253).describe("Name of the ConfigMap") })
      .describe("The ConfigMap with last-state.json, in the same namespace"),
    sha256: hex(64).describe("SHA-256 of last-state.json"),
  })
  .optional()
  .describe(
    "The last state of a chain that a RecoverQuorum task has ended. The genesis takes its coins, in addition to allocations, and its parameters",
  );

export const ExternalValidatorsSchema = z
  .array(
    z.object({
      name: z.string().min(1).max(63).describe("Name of the validator in the genesis"),
      publicKey: hex(64).describe("Public validator key, which signs votes"),
      nodeKey: hex(64).describe("Public node key, which authenticates peer connections"),
      possession: hex(128).describe("Proof of possession of the validator key"),
      nodePossession: hex(128).describe("Proof of possession of the node key"),
      owner: z
        .string()
        .max(38)
        .optional()
        .describe(
          "Address that receives its bond and rewards. A new Mainnet requires it. Elsewhere it defaults to the address of its validator key, which under rules version 1 stays the first one; a Bronze validator on a Devnet then has no bond",
        ),
      tier: z.enum(TIERS).optional().describe("Determines the size of its bond and rewards"),
    }),
  )
  .max(100)
  .optional()
  .describe(
    "Genesis validators that others run. Each entry is the output of `time-cli genesis member`",
  )
  .meta(mapByName);

export const ExternalPeersSchema = z
  .array(
    text(
      300,
      /^[0-9a-f]{40}@([a-z0-9][a-z0-9.-]*|\[[0-9a-f:]+\]):[1-9][0-9]{0,4}$/,
      "must be NODEID@HOST:PORT, with a node id of 40 hex digits",
    ),
  )
  .max(16)
  .optional()
  .describe(
    "External nodes that every member dials, each as NODEID@HOST:PORT. A change restarts the members; one of consortium.partners does not",
  )
  .meta(atomic);

export const MembershipModeSchema = z
  .enum(["Treasury", "Manual"])
  .default("Treasury")
  .describe(
    "Who sends the register, ready and exit requests. Treasury: the operator. Manual: you, and the ScaleRefused condition says which one is needed",
  );

const FROM = "has(self.chain.genesis.from)";
const CREATE = "self.chain.genesis.create";
const EXTERNALS = `(has(${CREATE}.externalValidators) ? ${CREATE}.externalValidators.size() : 0)`;
const HAS_ADMISSION = `(has(${CREATE}.admissionKey) || has(${CREATE}.openToAll) || has(${CREATE}.maxSilentBlocks))`;
const HAS_FAULTS = `(has(${CREATE}.faultInjection) && ${CREATE}.faultInjection)`;
const CREATES_NOTHING = `(${CREATE}.allocations.size() + ${EXTERNALS} == 0 && !has(${CREATE}.blockInterval) && !has(${CREATE}.lastState) && !has(${CREATE}.copyOf) && !${HAS_FAULTS} && !${HAS_ADMISSION} && ${CREATE}.emptyBlockInterval == '1s')`;

/** Rules over the whole spec. The API server always defaults `create`, so its presence means nothing. */
export const EXTERNAL_RULES: readonly Rule[] = [
  {
    rule: `self.validators.replicas < 1 || self.validators.replicas + ${EXTERNALS} >= 4 || self.validators.allowNoFaultTolerance || ${FROM} || ${AWAITED}`,
    message:
      "replicas must be at least 4, because fewer tolerate no fault; set allowNoFaultTolerance to accept that. External validators count, too",
    fieldPath: ".validators",
  },
  {
    rule: `!${AWAITED} || ${CREATES_NOTHING}`,
    message:
      "an awaited genesis is not created here: remove create, and list coins in awaited.allocations",
    fieldPath: ".chain.genesis",
  },
  {
    rule: `!${FROM} || ${CREATES_NOTHING}`,
    message: "a genesis is either created or taken from a ConfigMap: remove create or from",
    fieldPath: ".chain.genesis",
  },
  {
    rule: `!${FROM} || has(self.consortium) || self.validators.keys.source == 'Import'`,
    message:
      "a genesis from a ConfigMap needs validators.keys.source Import, unless consortium is set",
    fieldPath: ".validators.keys.source",
  },
  {
    rule: `!${HAS_FAULTS} || ${EXTERNALS} == 0`,
    message: "faultInjection needs a chain without external validators",
    fieldPath: ".chain.genesis.create.faultInjection",
  },
];

export const SOURCE_NAME_DIFFERS: Required<Rule> = {
  rule: "!has(self.spec.chain.genesis.from) || self.spec.chain.genesis.from.configMapRef.name != self.metadata.name + '-genesis'",
  message: "the operator keeps its own copy in NETWORK-genesis: give your ConfigMap another name",
  fieldPath: ".spec.chain.genesis.from.configMapRef.name",
};
