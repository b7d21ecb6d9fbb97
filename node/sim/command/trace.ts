// `--trace`: a run as lines, one for each message that a node reads, each line of its log, each signature.

import type { Message } from "@timecoin/protocol/codec/frames";
import { toHex } from "@timecoin/protocol/codec/hex";
import { hashIn } from "../checks/signatures.ts";
import { nameOf, showCertificate, showRoundCertificate } from "../scenario/show.ts";
import type { Machine, MachineEvents } from "../world/machine.ts";

const STEPS = ["", "proposal", "prevote", "precommit"];

/** Wraps `events` so that each is also printed. */
export function traced(
  events: MachineEvents,
  print: (line: string) => void,
  nowMs: () => number,
): MachineEvents {
  const line = ({ options }: Machine, text: string): void =>
    print(`${nowMs().toFixed(1).padStart(9)} ms  v${options.index}  ${text}`);
  return {
    signed(machine, request, stage) {
      const { height, round, step, signBytes } = request;
      line(
        machine,
        `${stage?.toUpperCase() ?? "SIGNS"} ${STEPS[step]} ${height}/${round} of ${nameOf(hashIn(signBytes))}`,
      );
      events.signed(machine, request, stage);
    },
    refused(machine, reason) {
      line(machine, `DOES NOT SIGN: ${reason}`);
      events.refused(machine, reason);
    },
    committed(machine, certified, head) {
      line(machine, `COMMITS ${head.height}: ${showCertificate(certified.certificate)}`);
      events.committed(machine, certified, head);
    },
    banned(machine, peerId, reason) {
      line(machine, `REFUSES ${peerId.slice(0, 6)}: ${reason}`);
      events.banned(machine, peerId, reason);
    },
    received(machine, message, from) {
      const shown = showMessage(message);
      if (shown !== undefined) line(machine, `  reads ${shown}`);
      events.received?.(machine, message, from);
    },
    logged(machine, message, fields) {
      line(machine, `${message} ${JSON.stringify(fields, (_key, value: unknown) => plain(value))}`);
      events.logged(machine, message, fields);
    },
    stopped(machine, error) {
      line(machine, error instanceof Error ? `ENDS: ${error.message}` : "ENDS");
      events.stopped(machine, error);
    },
    forked: (machine, found) => events.forked(machine, found),
    sent: (machine, frame) => events.sent(machine, frame),
    unlinked: (machine) => events.unlinked(machine),
    losses: () => events.losses(),
  };
}

const plain = (value: unknown): unknown =>
  value instanceof Uint8Array ? toHex(value) : typeof value === "bigint" ? `${value}` : value;

/** Returns undefined for messages that only keep links alive. */
function showMessage(message: Message): string | undefined {
  switch (message.type) {
    case "ping":
    case "pong":
    case "peers":
      return undefined;
    case "vote": {
      const { type, height, round, blockHash, validatorIndex } = message.vote;
      const name = type === 1 ? "prevote" : "precommit";
      return `${name} ${height}/${round} ${nameOf(blockHash)} by ${validatorIndex}`;
    }
    case "proposal":
    case "compactProposal": {
      const { height, round, validRound, blockHash, proposerIndex } = message.proposal.proposal;
      return `${message.type} ${height}/${round} ${nameOf(blockHash)} by ${proposerIndex}, valid round ${validRound}`;
    }
    case "certificate":
      return `${message.certificate.height}: ${showCertificate(message.certificate)}`;
    case "roundCertificate":
      return `${message.certificate.height}: ${showRoundCertificate(message.certificate)}`;
    case "txs":
    case "forwardedTxs":
      return `${message.type}: ${message.transactions.length}`;
    case "status":
      return `status, height ${message.status.height}`;
    default:
      return message.type;
  }
}
