/** The fields of a network's spec for a chain that has validators outside of the network (docs/adr/0053). */
import { TIERS } from "@timecoin/protocol/types/tiers";
import { z } from "zod";
import { atomic, mapByName, type Rule, text } from "../schema-parts.ts";

export const hex = (digits: number) =>
  text(digits, new RegExp(`^[0-9a-f]{${digits}}$`), `must be ${digits} lowercase hex digits`);

export const GenesisFromSchema = z
  .object({
    configMapRef: z
      .object({
        name: z.string().min(1).max(253).describe("Name of the ConfigMap"),
        key: z.string().min(1).max(253).default("genesis.json").describe("The file in it"),
      })
      .describe("Where the file is, in the same namespace. The operator copies it once"),
    sha256: hex(64).describe("SHA-256 of the file, as sha256sum prints it"),
  })
  .optional()
  .describe("The genesis of a chain that exists already. With it, create is not used");

export const ExternalValidatorsSchema = z
  .array(
    z.object({
      name: z.string().min(1).max(63).describe("Its name in the genesis"),
      publicKey: hex(64).describe("Public key of its votes"),
      nodeKey: hex(64).describe("Public key of its peer links"),
      possession: hex(128).describe("Proof that it has the validator key"),
      nodePossession: hex(128).describe("Proof that it has the node key"),
      owner: z
        .string()
        .max(38)
        .optional()
        .describe(
          "Address that gets its bond and its rewards. Without it: that of its first validator key, also after a rotation; a Bronze one of a Devnet then has no bond",
        ),
      tier: z.enum(TIERS).optional().describe("Size of its bond and of its rewards"),
    }),
  )
  .max(100)
  .optional()
  .describe(
    "Validators of the genesis that others run. Each entry is what `time-cli genesis member` writes",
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
    "Nodes outside of this network that every member dials, NODEID@HOST:PORT each. A change restarts the members",
  )
  .meta(atomic);

export const MembershipModeSchema = z
  .enum(["Treasury", "Manual"])
  .default("Treasury")
  .describe(
    "Who sends register, ready and exit. Treasury: the operator. Manual: you, and ScaleRefused says which is due",
  );

const FROM = "has(self.chain.genesis.from)";
const CREATE = "self.chain.genesis.create";
const EXTERNALS = `(has(${CREATE}.externalValidators) ? ${CREATE}.externalValidators.size() : 0)`;
const HAS_ADMISSION = `(has(${CREATE}.admissionKey) || has(${CREATE}.openToAll) || has(${CREATE}.maxSilentBlocks))`;
const HAS_FAULTS = `(has(${CREATE}.faultInjection) && ${CREATE}.faultInjection)`;

/** Rules over the whole spec. The API server always fills in `create`, so its presence says nothing. */
export const ELSEWHERE_RULES: readonly Rule[] = [
  {
    rule: `self.validators.replicas < 1 || self.validators.replicas + ${EXTERNALS} >= 4 || self.validators.allowNoFaultTolerance || ${FROM}`,
    message:
      "replicas must be at least 4, because fewer tolerate no fault; set allowNoFaultTolerance to accept that. External validators count, too",
    fieldPath: ".validators",
  },
  {
    rule: `!${FROM} || (${CREATE}.allocations.size() + ${EXTERNALS} == 0 && !has(${CREATE}.blockInterval) && !${HAS_FAULTS} && !${HAS_ADMISSION} && ${CREATE}.emptyBlockInterval == '1s')`,
    message: "a genesis is either created or taken from a ConfigMap: remove create or from",
    fieldPath: ".chain.genesis",
  },
  {
    rule: `!${FROM} || self.validators.keys.source == 'Import'`,
    message: "a genesis from a ConfigMap needs validators.keys.source Import",
    fieldPath: ".validators.keys.source",
  },
  {
    rule: `!${HAS_FAULTS} || ${EXTERNALS} == 0`,
    message: "faultInjection needs a chain without external validators",
    fieldPath: ".chain.genesis.create.faultInjection",
  },
];

export const SOURCE_IS_NO_CHILD: Required<Rule> = {
  rule: "!has(self.spec.chain.genesis.from) || self.spec.chain.genesis.from.configMapRef.name != self.metadata.name + '-genesis'",
  message: "the operator keeps its own copy in NETWORK-genesis: give your ConfigMap another name",
  fieldPath: ".spec.chain.genesis.from.configMapRef.name",
};
