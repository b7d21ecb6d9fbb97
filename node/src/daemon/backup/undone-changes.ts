// The changes to the validators in the blocks that a restore leaves out. If no node has those blocks, the changes are
// undone: a key that was withdrawn because it is stolen votes again. So a restore names them.
//
// Bound: MAX_LISTED changes.

import { toHex } from "@timecoin/protocol/codec/hex";
import { decodeMemberRequest } from "@timecoin/protocol/codec/member-request";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import type { Block } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import type { MemberRequest } from "@timecoin/protocol/types/member-request";

const MAX_LISTED = 200;

/** Call add() with each block that is left out, in any order and also repeatedly, and then warning(). */
export class UndoneChanges {
  /** The height of each line. */
  readonly #lines = new Map<string, number>();
  #hasMore = false;

  add({ header: { height }, evidence, transactions }: Block): void {
    const changes = [
      ...evidence.map(({ publicKey }) => describeEjection(publicKey)),
      ...transactions.flatMap(({ body }) => describeRequest(body.payload) ?? []),
    ];
    for (const change of changes) {
      const line = `block ${height}: ${change}`;
      if (this.#lines.size < MAX_LISTED) this.#lines.set(line, height);
      else this.#hasMore ||= !this.#lines.has(line);
    }
  }

  /** In the order of their heights. */
  lines(): string[] {
    const lines = [...this.#lines].toSorted(([, a], [, b]) => a - b).map(([line]) => line);
    return this.#hasMore ? [...lines, "and more"] : lines;
  }

  /** "" if no block has a change. */
  warning(): string {
    if (this.#lines.size === 0) return "";
    const lines = this.lines().map((line) => `  ${line}\n`);
    return `warning: the restored chain lacks these changes to the validators. If no other node has their blocks, they are undone, and you must repeat them:\n${lines.join("")}`;
  }
}

const describeEjection = (publicKey: Uint8Array): string => `ejection of key ${toHex(publicKey)}`;

/** Undefined for a payment, and for a malformed request, because the blocks are not verified. */
function describeRequest(payload: Uint8Array): string | undefined {
  if (payload.length === 0) return undefined;
  try {
    return describe(decodeMemberRequest(payload));
  } catch (error) {
    if (error instanceof CodedError) return undefined;
    throw error;
  }
}

function describe(request: MemberRequest): string {
  const key = `key ${toHex(request.publicKey)}`;
  switch (request.kind) {
    case "register":
      return `registration of ${key}`;
    case "ready":
      return `ready request of ${key}`;
    case "exit":
      return `exit of ${key}`;
    case "rotate":
      return `rotation of ${key} to ${toHex(request.newKey)}`;
    case "withdraw":
      return `withdrawal of node ${nodeIdOf(request.nodeKey)}`;
    case "report":
      return describeEjection(request.publicKey);
    case "approve":
      return `vote of ${key} on the rules`;
    case "memberVote": {
      const { approves, change } = request;
      return `${approves ? "vote" : "revoked vote"} of ${key} to ${change.kind} node ${nodeIdOf(change.nodeKey)}`;
    }
  }
}
