// The faults that a node can be given, as the admin API takes and lists them. One schema for the node, for what
// runs experiments and for the operator (`@timecoin/node/fault-spec`). Times in ms, parts in permille. Pure.

import { invariant } from "@timecoin/protocol/types/errors";
import * as z from "zod";

/** The longest that a fault lasts. The node ends it even if the client that started it is gone. */
export const MAX_FAULT_MS = 3_600_000;
/** A supervisor considers a process dead if it is paused for longer. */
const MAX_PAUSE_MS = 60_000;
export const MAX_SKEW_MS = 86_400_000;
/** How long a link probe waits for a pong: longer than the round trip of any realistic network. */
export const PING_WAIT_MS = 3_000;
export const MAX_DELAY_MS = 10_000;
/** TCP's minimum retransmission timeout, which doubles with each retry. */
export const SENT_AGAIN_MS = 200;
/** Above this a link is effectively cut, which `partition` expresses better. */
const MAX_LOSS_PERMILLE = 500;

const whole = (minimum: number, maximum: number, what: string) =>
  z.int().min(minimum).max(maximum).describe(what);

const peers = z
  .array(z.string().regex(/^[0-9a-f]{40}$/, "is not a node id (40 hex digits, lower case)"))
  .min(1)
  .max(256)
  .optional()
  .describe("Node ids; absent: every peer");

const direction = z
  .enum(["Egress", "Ingress", "Both"])
  .default("Both")
  .describe("What this node sends, what it receives, or both");

const Network = z
  .strictObject({
    peers,
    direction,
    delayMs: whole(1, MAX_DELAY_MS, "Time that each frame takes longer").optional(),
    jitterMs: whole(
      1,
      MAX_DELAY_MS,
      "The delay varies by so much, up and down; frames keep their order",
    ).optional(),
    lossPermille: whole(
      1,
      MAX_LOSS_PERMILLE,
      "Packets of 1,400 bytes that are lost. As on TCP they are sent again: their frame comes later, and so does all behind it",
    ).optional(),
    duplicatePermille: whole(1, 1_000, "Frames that arrive twice").optional(),
    reorderPermille: whole(
      1,
      1_000,
      "Frames that come up to 100 ms later, while those behind them do not wait",
    ).optional(),
    bytesPerSecond: whole(
      1_000,
      1_000_000_000,
      "What a link carries; consensus frames go first",
    ).optional(),
  })
  .refine((fault) => Object.keys(fault).some((name) => !["peers", "direction"].includes(name)), {
    message: "says nothing that is to happen, such as delayMs",
  })
  .refine(({ delayMs = 0, jitterMs = 0 }) => jitterMs <= delayMs, {
    message: "is more than delayMs",
    path: ["jitterMs"],
  });

const Partition = z.strictObject({ peers, direction });

const Clock = z.strictObject({
  skewMs: z
    .int()
    .min(-MAX_SKEW_MS)
    .max(MAX_SKEW_MS)
    .describe("The node's wall clock is ahead by so much, or behind"),
});

const Disk = z
  .strictObject({
    action: z.enum(["Slow", "Full", "Wipe", "Damage"]),
    delayMs: whole(1, MAX_DELAY_MS, "Time that each durable write takes longer").optional(),
  })
  .refine(({ action, delayMs }) => (action === "Slow") === (delayMs !== undefined), {
    message: "belongs to Slow, which needs it",
    path: ["delayMs"],
  });

/** The response of `GET /disk`. */
export const DiskState = z.object({
  /**
   * What the node found at startup. Damaged: its blocks and, for a validator, its write-ahead log.
   */
  found: z.enum(["Empty", "Damaged", "Whole"]),
  /** Blocks not yet restored from peers. */
  lostBlocks: z.int(),
});
export type DiskState = z.output<typeof DiskState>;

/** The response of `GET /rounds`: when the node entered each round, by its machine's real clock. */
export const EnteredRounds = z.object({
  rounds: z.array(z.object({ height: z.int(), round: z.int(), atMs: z.number() })),
  nowMs: z.number(),
});
export type EnteredRounds = z.output<typeof EnteredRounds>;

const Process = z.strictObject({ action: z.enum(["Pause"]) });
const Dns = z.strictObject({ action: z.enum(["Fail"]) });
const Rpc = z.strictObject({ action: z.enum(["LoseResponses"]) });

const Stress = z
  .strictObject({
    cpuPercent: whole(1, 6_400, "CPU time that is taken away; 100 is one core").optional(),
    memoryBytes: whole(1, 2 ** 36, "Memory that is taken away").optional(),
  })
  .refine(({ cpuPercent, memoryBytes }) => cpuPercent !== undefined || memoryBytes !== undefined, {
    message: "needs cpuPercent or memoryBytes",
  });

const Byzantine = z.strictObject({
  behaviour: z.enum([
    "Silent",
    "Equivocate",
    "DoubleVote",
    "Delay",
    "Nil",
    "InvalidProposal",
    "FalseHeight",
    "Withhold",
  ]),
});

/** Each kind's settings. A new kind needs a row here and an effect in open-faults.ts. */
export const FAULT_KINDS = {
  network: Network,
  partition: Partition,
  clock: Clock,
  disk: Disk,
  process: Process,
  dns: Dns,
  rpc: Rpc,
  stress: Stress,
  byzantine: Byzantine,
} as const;

export type FaultKind = keyof typeof FAULT_KINDS;
export type SpecOf<K extends FaultKind> = z.output<(typeof FAULT_KINDS)[K]>;

/** One of the kinds, with what it takes. */
export type Fault = { readonly [K in FaultKind]?: SpecOf<K> | undefined };

const KINDS = Object.keys(FAULT_KINDS) as readonly FaultKind[];

export function kindOf(fault: Fault): FaultKind {
  const kind = KINDS.find((one) => fault[one] !== undefined);
  invariant(kind !== undefined, "a fault has a kind");
  return kind;
}

const hasOneKind = (fault: Fault): boolean =>
  KINDS.filter((kind) => fault[kind] !== undefined).length === 1;
const ONE_KIND = { message: `needs exactly one of ${KINDS.join(", ")}` };

const AnyFaults = z.strictObject(FAULT_KINDS).partial();

/** One fault, without its time: what an experiment names. */
export const FaultSpec = AnyFaults.refine(hasOneKind, ONE_KIND);
export type FaultSpec = z.output<typeof FaultSpec>;

/** The body of `PUT /faults/:id`. */
export const FaultRequestSchema = AnyFaults.extend({
  ttlMs: whole(1, MAX_FAULT_MS, "How long it lasts"),
})
  .refine(hasOneKind, ONE_KIND)
  .refine(({ process, ttlMs }) => process === undefined || ttlMs <= MAX_PAUSE_MS, {
    message: `a process pauses for ${MAX_PAUSE_MS} ms at most`,
    path: ["ttlMs"],
  })
  .transform(({ ttlMs, ...fault }): { readonly ttlMs: number; readonly fault: Fault } => ({
    ttlMs,
    fault,
  }));

export type FaultRequest = z.output<typeof FaultRequestSchema>;

/** An active fault, as the node lists it. */
export interface ListedFault {
  readonly id: string;
  readonly fault: Fault;
  readonly startedAtMs: number;
  readonly endsAtMs: number;
  /** How often it has taken effect: frames delayed, writes refused, and so on. */
  readonly hits: number;
  /**
   * For `network` and `stress`: hits by setting, such as `lossPermille`. `frames` counts all
   * frames.
   */
  readonly counts: Readonly<Record<string, number>>;
}
