// An RPC method: name, parameters, result and handler, typed by zod schemas. Parameters are passed
// by name, or by position in the order of the schema's keys; unknown and extra ones are rejected.
// A null in a position stands for an omitted parameter.
// The reference page is generated from these definitions.

import type { Transaction } from "@timecoin/protocol/types/chain";
import { CodedError, faultsOf } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import * as z from "zod";
import type { NodeApi } from "./node-api.ts";

/** What belongs to one call rather than to the node. */
export interface CallContext {
  /** Aborted when the client disconnects. The requests of a connection share one. */
  readonly signal: AbortSignal;
  /**
   * Takes a slot for a waiting call. Returns its release function, or undefined if none is free.
   */
  takeWaitingSlot(): (() => void) | undefined;
}

export interface Signature {
  readonly summary: string;
  readonly params: z.ZodObject;
  readonly result: z.ZodType;
}

export interface RpcMethod extends Signature {
  readonly name: string;
  /** The original node's signature, if the method has another one. The SDK's types leave it out. */
  readonly originalForm?: Signature;
  /** True if the call mostly waits, so that other calls may run meanwhile. */
  readonly waits: boolean;
  /**
   * Validates and decodes the parameters of a call. The result is the `args` of the next three.
   * @throws CodedError if they are not valid.
   */
  read(params: unknown): unknown;
  /**
   * Set if the method submits a payment, and so waits while the admission window is closed. Returns
   * whether this call runs at once nevertheless.
   */
  skipsQueue?(api: NodeApi, args: unknown): boolean;
  /** Set if the caller has signed the payment that the method submits. */
  transactionOf?(args: unknown): Transaction;
  /** Returns the result, or a promise if it is not ready yet. @throws as `call` does. */
  handle(api: NodeApi, args: unknown, context: CallContext): unknown;
  /**
   * `read` and `handle` in one.
   * @throws CodedError with any code that error-numbers.ts maps.
   */
  call(api: NodeApi, params: unknown, context: CallContext): Promise<unknown>;
}

interface Definition<P extends z.ZodObject, R extends z.ZodType, A = z.output<P>> {
  readonly name: string;
  readonly summary: string;
  readonly params: P;
  readonly result: R;
  readonly waits?: boolean;
  /** Turns the validated parameters into the arguments of the functions below. By default they are the same. */
  readonly decode?: (params: z.output<P>) => A;
  readonly skipsQueue?: (api: NodeApi, args: NoInfer<A>) => boolean;
  readonly transactionOf?: (args: NoInfer<A>) => Transaction;
  /** Rewrites a call by position that has bitcoind's types. It must return any other call as it is. */
  readonly fromBitcoin?: (params: readonly unknown[]) => readonly unknown[];
  readonly handle: (
    api: NodeApi,
    args: NoInfer<A>,
    context: CallContext,
  ) => z.input<R> | Promise<z.input<R>>;
}

function namedParams(
  { name: method, fromBitcoin }: Pick<Definition<z.ZodObject, z.ZodType>, "name" | "fromBitcoin">,
  names: readonly string[],
  params: unknown,
): unknown {
  if (params === undefined) return {};
  if (!Array.isArray(params)) return params;
  if (params.length > names.length) {
    throw new CodedError(
      "RPC_INVALID_PARAMS",
      `${method} takes at most ${names.length} parameters (${names.join(", ")}), got ${params.length}`,
    );
  }
  const named: Record<string, unknown> = {};
  const values: readonly unknown[] = fromBitcoin?.(params) ?? params;
  for (const [index, name] of names.entries())
    if (index < values.length && values[index] !== null) named[name] = values[index];
  return named;
}

/** A row of the method table. */
export function defineMethod<P extends z.ZodObject, R extends z.ZodType, A = z.output<P>>(
  definition: Definition<P, R, A>,
): RpcMethod {
  const { name, summary, params: schema, result } = definition;
  const { decode, skipsQueue, transactionOf, handle } = definition;
  const names = Object.keys(schema.shape);
  const read = (params: unknown): A => {
    const parsed = schema.safeParse(namedParams(definition, names, params));
    if (parsed.success) return decode === undefined ? (parsed.data as A) : decode(parsed.data);
    throw new CodedError("RPC_INVALID_PARAMS", `${name}: ${faultsOf(parsed.error)}`);
  };
  return {
    name,
    summary,
    params: schema,
    result,
    waits: definition.waits ?? false,
    read,
    ...(skipsQueue && { skipsQueue }),
    ...(transactionOf && { transactionOf }),
    handle,
    call: async (api, params, context) => await handle(api, read(params), context),
  };
}

/**
 * A method with a second signature. A call by position is in that form if `isOriginal` holds for its first parameter,
 * and a call by name if it has a name that only that form knows.
 */
export function withOriginalForm(
  method: RpcMethod,
  original: RpcMethod,
  isOriginal: (first: unknown) => boolean,
): RpcMethod {
  const ownNames = Object.keys(original.params.shape).filter(
    (name) => !(name in method.params.shape),
  );
  const takes = (params: unknown): boolean => {
    if (Array.isArray(params)) return isOriginal(params[0] ?? undefined);
    const names = Object.keys(params ?? {});
    return names.length === 0
      ? isOriginal(undefined)
      : ownNames.some((name) => names.includes(name));
  };
  const call: RpcMethod["call"] = (api, params, context) =>
    (takes(params) ? original : method).call(api, params, context);
  return {
    ...method,
    originalForm: original,
    // Each form reads its own parameters.
    read: (params) => params,
    handle: call,
    call,
  };
}

export const noParams = z.strictObject({});

export const hash = (what: string) =>
  z
    .string()
    .regex(/^[0-9a-f]{64}$/, { error: "expected 64 lowercase hex digits", abort: true })
    .describe(what);

/** A hash as people paste it: upper case, 0x and surrounding whitespace are accepted. */
export const hashParam = (what: string, error = "expected 64 hex digits") =>
  z
    .string()
    .overwrite(plainHex)
    .regex(/^[0-9a-f]{64}$/, { error, abort: true })
    .describe(what);

export const addressParam = z.string().trim().max(64);

/** Bitcoin's clients also send 0 and 1. */
export const flagParam = (fallback: boolean, what: string) =>
  z
    .union([z.boolean(), z.literal([0, 1])], "expected true or false")
    .default(fallback)
    .transform(Boolean)
    .describe(what);

export const height = (what: string) => z.int().min(0).describe(what);

/** An amount in two units: TIME for people, satoshi for programs that must not round. */
export const amountFields = {
  amount: z.string().describe("TIME, decimal"),
  satoshi: z.string().describe("The same in satoshi (1 TIME = 100000000)"),
};
