/**
 * A parsed TimeCoinNetwork: narrowed metadata, the spec with defaults, and the status as last written. The CRD rejects
 * nearly everything that would fail to parse here. The rest (an object stored under another CRD version) is an
 * operating error, not a crash.
 */
import { z } from "zod";
import { NETWORK_CONDITIONS } from "./conditions.ts";
import type { OwnerReference } from "./manifest.ts";
import { MAX_NETWORK_NAME, type NetworkSpec, NetworkSpecSchema } from "./network-spec.ts";
import { type NetworkStatus, NetworkStatusSchema } from "./network-status.ts";
import type { NamespaceFacts } from "./platform-spec.ts";
import { readStatus } from "./read-status.ts";

export const API_VERSION = "timecoin.dev/v1alpha1";
export const NETWORK_KIND = "TimeCoinNetwork";
/** On a network, with its UID as the value: the request to begin a new chain. A restored or reapplied copy has another. */
export const BEGIN_AGAIN_ANNOTATION = "timecoin.dev/begin-again";

/** The end of a chain. */
export interface LastBlock {
  readonly genesisHash: string;
  readonly height: number;
  readonly hash: string;
}

export interface TimeCoinNetwork {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly generation: number;
  readonly createdAtMs: number;
  readonly deleting: boolean;
  /** It has BEGIN_AGAIN_ANNOTATION with its own UID. */
  readonly asksToBeginAgain?: true;
  readonly spec: NetworkSpec;
  readonly status: NetworkStatus;
  /** Not stored. By member: the image it keeps running instead of an unchecked or too old one. */
  readonly heldImages?: Readonly<Record<string, string>>;
  /** Not stored. The tag of the stored spec, if `spec.image.tag` is the one that its digest is known by instead. */
  readonly ignoredTag?: string;
  /** Not stored. The image of the stored spec, if `spec.image` is that of an experiment's Upgrade instead. */
  readonly storedImage?: NetworkSpec["image"];
  /** Not stored. Set if a task has ended the chain. */
  readonly lastBlock?: LastBlock & {
    /** The ConfigMap with its last state exists. */
    readonly hasLastState: boolean;
    /** Its genesis and all its claims record the end too. */
    readonly isMarked: boolean;
  };
  /** Not stored. No member prunes, whatever the spec says (plan/storage/copies.ts). */
  readonly holdsPruning?: boolean | undefined;
  /** Not stored. With a refusal, `spec` lacks the refused references (observe/validation/grants.ts). */
  readonly grants?: { readonly exempt: readonly string[]; readonly refusal?: string };
  /** Not stored. */
  readonly namespaceFacts?: NamespaceFacts;
}

/** The fields that are readable in every stored network, even one whose spec does not parse. */
export interface NetworkHead extends Omit<TimeCoinNetwork, "spec"> {
  readonly spec: Pick<NetworkSpec, "operatorClass" | "suspend">;
}

const MetadataSchema = z.object({
  name: z.string(),
  namespace: z.string(),
  uid: z.string(),
  resourceVersion: z.string(),
  generation: z.int(),
  creationTimestamp: z.string(),
  deletionTimestamp: z.string().optional(),
  annotations: z.object({ [BEGIN_AGAIN_ANNOTATION]: z.string().optional() }).optional(),
});

const HeadSchema = z.object({
  metadata: MetadataSchema,
  spec: z
    .object({ operatorClass: z.string().catch("default"), suspend: z.boolean().catch(false) })
    .prefault({ operatorClass: "default", suspend: false }),
  status: z.unknown().optional(),
});

const ObjectSchema = HeadSchema.extend({
  metadata: MetadataSchema.extend({
    name: z
      .string()
      .max(MAX_NETWORK_NAME)
      .regex(/^[a-z]([a-z0-9-]*[a-z0-9])?$/),
  }),
  spec: NetworkSpecSchema,
});

export type ParsedNetwork =
  | { readonly ok: true; readonly network: TimeCoinNetwork }
  /** `network` is undefined only for input that no API server would send. */
  | { readonly ok: false; readonly reason: string; readonly network: NetworkHead | undefined };

export function parseNetwork(object: unknown): ParsedNetwork {
  const parsed = ObjectSchema.safeParse(object);
  if (parsed.success)
    return { ok: true, network: { ...headOf(parsed.data), spec: withPlainTag(parsed.data.spec) } };
  const faults = parsed.error.issues.map((issue) => `${issue.path.join(".")}: ${issue.message}`);
  return { ok: false, reason: faults.slice(0, 5).join("; "), network: parseNetworkHead(object) };
}

export function parseNetworkHead(object: unknown): NetworkHead | undefined {
  const head = HeadSchema.safeParse(object).data;
  return head && headOf(head);
}

/** TAG@DIGEST means the same as the two fields, and only those are used from here on. */
function withPlainTag(spec: NetworkSpec): NetworkSpec {
  const [tag = "", digest] = spec.image.tag.split("@");
  return digest === undefined ? spec : { ...spec, image: { ...spec.image, tag, digest } };
}

function headOf({ metadata, spec, status }: z.output<typeof HeadSchema>): NetworkHead {
  const { creationTimestamp, deletionTimestamp, annotations, ...identity } = metadata;
  return {
    ...identity,
    createdAtMs: Date.parse(creationTimestamp),
    deleting: deletionTimestamp !== undefined,
    ...(annotations?.[BEGIN_AGAIN_ANNOTATION] === identity.uid ? { asksToBeginAgain: true } : {}),
    spec,
    status: readStatus(NetworkStatusSchema, NETWORK_CONDITIONS, status).status,
  };
}

/** The owner reference that makes a child object be deleted with its network. */
export function ownerOf(network: Pick<TimeCoinNetwork, "name" | "uid">): OwnerReference {
  return {
    apiVersion: API_VERSION,
    kind: NETWORK_KIND,
    name: network.name,
    uid: network.uid,
    controller: true,
    blockOwnerDeletion: true,
  };
}
