// One call of a request body, from its parsing to its response. Its parameters are validated and decoded at most once,
// whether the look-ahead, the payment queue or the method needs them first.

import type { Transaction } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { RpcMethod } from "./method.ts";
import { methodNamed } from "./method-table.ts";
import type { SignedCall } from "./payments-ahead.ts";
import {
  type NoRequest,
  type Request,
  type RequestId,
  readRequest,
  type Version,
} from "./request.ts";

export class Call implements SignedCall {
  readonly method: RpcMethod;
  readonly version: Version;
  readonly id: RequestId;
  readonly isNotification: boolean;
  aheadBytes = 0;
  /** The parameters as they were sent, until the arguments replace them. */
  #value: unknown;
  #isRead = false;

  constructor(method: RpcMethod, { version, id, isNotification, params }: Request) {
    this.method = method;
    this.version = version;
    this.id = id;
    this.isNotification = isNotification;
    this.#value = params;
  }

  get pays(): boolean {
    return this.method.skipsQueue !== undefined;
  }

  /** @throws CodedError if the parameters are not valid. */
  arguments(): unknown {
    if (!this.#isRead) this.#value = this.method.read(this.#value);
    this.#isRead = true;
    return this.#value;
  }

  transaction(): Transaction | undefined {
    try {
      return this.method.transactionOf?.(this.arguments());
    } catch (cause) {
      if (cause instanceof CodedError) return undefined;
      throw cause;
    }
  }
}

/** An element of a body: a call, a request for an unknown method, or no request at all. */
export type Element = Call | Request | NoRequest;

/** @param version of the response, if it is not that of the request. */
export function elementOf(value: unknown, version?: Version): Element {
  const read = readRequest(value);
  if ("reason" in read) return read;
  const request = version === undefined ? read : { ...read, version };
  const method = methodNamed(request.method);
  return method === undefined ? request : new Call(method, request);
}
