// The messages of `timed signer` (docs/reference/signing.md#signer): one JSON object per line, and one
// response for each request, in order.

import { fail, faultsOf, ok, type Result } from "@timecoin/protocol/types/errors";
import { SIGNER_FAILURES } from "@timecoin/protocol/types/errors/signer-errors";
import * as z from "zod";

export const SIGNER_PORT = 24006;
/** Serves /healthz and /readyz. */
export const SIGNER_OPS_PORT = 24007;
/** The protocol's name and version, which TLS negotiates. */
export const SIGNER_ALPN = "timecoin-signer/1";

export const MAX_REQUEST_BYTES = 8 * 1024;
/** A status with MAX_KEY_VERSION keys fits. */
export const MAX_RESPONSE_BYTES = 256 * 1024;
export const MAX_KEY_VERSION = 1_000;

const hex = (sizeBytes: number) => z.string().regex(new RegExp(`^[0-9a-f]{${2 * sizeBytes}}$`));
const whole = z.int().min(0);

/** Step 1 is the proposal, 2 the prevote and 3 the precommit. */
export const SignPositionSchema = z.object({
  height: whole,
  round: whole,
  step: z.literal([1, 2, 3]),
});

export const SignerRequestSchema = z.discriminatedUnion("method", [
  z.strictObject({ method: z.literal("status") }),
  z.strictObject({
    method: z.literal("sign"),
    publicKey: hex(32),
    bytes: z.string().regex(/^(?:[0-9a-f]{2})+$/),
    /** For a vote or proposal: the last signature in the node's sign state, if it has one. */
    after: SignPositionSchema.optional(),
  }),
  z.strictObject({ method: z.literal("createKey"), version: z.int().min(1).max(MAX_KEY_VERSION) }),
  z.strictObject({ method: z.literal("serve"), genesisHash: hex(32) }),
  z.strictObject({ method: z.literal("rewind"), genesisHash: hex(32), height: whole }),
]);

export type SignerRequest = z.output<typeof SignerRequestSchema>;

const HeldKeySchema = z.object({
  publicKey: hex(32),
  backend: z.string().regex(/^[a-z]{1,16}$/),
  /** Of a key in Vault. */
  version: whole.optional(),
});

export type HeldKey = z.output<typeof HeldKeySchema>;

/** Text from the other end, safe for a terminal and short enough for a status. */
const text = z.string().transform((raw) => raw.slice(0, 500).replaceAll(/\p{C}/gu, "?"));

const StatusSchema = z.object({
  /** Those that it can use now. */
  keys: z.array(HeldKeySchema),
  /** Why a back end cannot be used. */
  problem: text.nullable(),
  /** The chain whose votes it signs; null before the first one. */
  genesisHash: hex(32).nullable(),
  last: SignPositionSchema.nullable(),
  hasNode: z.boolean(),
});

export type SignerStatus = z.output<typeof StatusSchema>;

export const SIGNER_RESULTS = {
  status: StatusSchema,
  sign: z.object({ signature: hex(64) }),
  createKey: HeldKeySchema,
  serve: z.object({ changed: z.boolean() }),
  rewind: z.object({ changed: z.boolean() }),
} as const;

export type SignerValue<M extends SignerRequest["method"]> = z.output<(typeof SIGNER_RESULTS)[M]>;

const SignerCodeSchema = z.enum([...SIGNER_FAILURES, "SIGN_REGRESSION", "SIGN_CONFLICT"]);

export type SignerCode = z.output<typeof SignerCodeSchema>;
export type SignerResult<T> = Result<T, SignerCode>;

export const SignerResponseSchema = z.discriminatedUnion("ok", [
  z.object({ ok: z.literal(true), value: z.unknown() }),
  z.object({ ok: z.literal(false), code: SignerCodeSchema, reason: text }),
]);

export function parseSignerLine<T>(schema: z.ZodType<T>, line: string): SignerResult<T> {
  let json: unknown;
  try {
    json = JSON.parse(line);
  } catch {
    return fail("SIGNER_PROTOCOL", "the message is not JSON");
  }
  const parsed = schema.safeParse(json);
  return parsed.success ? ok(parsed.data) : fail("SIGNER_PROTOCOL", faultsOf(parsed.error));
}

/** Collects one message. Each end waits for the other, so nothing may follow its newline. */
export class SignerLine {
  readonly #maxBytes: number;
  #text = "";

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Undefined while the line is incomplete. After a failure, close the connection. */
  add(chunk: string): SignerResult<string> | undefined {
    this.#text += chunk;
    if (this.#text.length > this.#maxBytes)
      return fail("SIGNER_PROTOCOL", `the message is longer than ${this.#maxBytes} bytes`);
    const end = chunk.indexOf("\n");
    if (end === -1) return undefined;
    if (end !== chunk.length - 1) return fail("SIGNER_PROTOCOL", "two messages came at once");
    const line = this.#text;
    this.#text = "";
    return ok(line);
  }
}
