// The hello exchange on a new WebSocket. The dialler sends first. The listener verifies, decides
// whether to accept the link, and only then replies. So the listener's hello is the single moment at
// which a link starts to exist on both sides, and duplicates are settled without a race. Until the
// hello is verified, none of the peer's bytes go anywhere else, and at most MAX_UNVERIFIED_BYTES are
// accepted.

import type { TLSSocket } from "node:tls";
import { fail, ok, type Result } from "@timecoin/protocol/types/errors";
import type { RawData, WebSocket } from "ws";
import {
  type CloseReason,
  type LinkEnd,
  reasonOf,
  reasonOfError,
  wireCode,
} from "../close-code.ts";
import { MAX_UNVERIFIED_BYTES } from "../limits.ts";
import { EXPORTER_BYTES, EXPORTER_LABEL, encodeHello, type Hello, verifyHello } from "./hello.ts";

export interface HelloExchange {
  readonly ws: WebSocket;
  readonly socket: TLSSocket;
  /** The peer's TLS-authenticated key, 32 bytes. */
  readonly key: Uint8Array;
  /** This side's hello; its `dialler` flag decides who sends first. */
  readonly own: Hello;
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** The listener's check before it replies: returns a reason if the link is refused. */
  readonly admit: (hello: Hello) => CloseReason | undefined;
}

export type HelloOutcome = Result<Hello, LinkEnd>;

/** Runs the exchange; `done` is called once. The caller sets the deadline and destroys the socket then. */
export function exchangeHello(options: HelloExchange, done: (outcome: HelloOutcome) => void): void {
  const { ws, socket, key, own } = options;
  const exported = socket.exportKeyingMaterial(EXPORTER_BYTES, EXPORTER_LABEL, Buffer.alloc(0));
  const send = (): void => ws.send(encodeHello(own, exported, options.sign), { binary: true });
  let settled = false;
  let received = 0;
  const settle = (outcome: HelloOutcome, closeWith?: CloseReason): void => {
    if (settled) return;
    settled = true;
    socket.off("data", count);
    ws.off("message", onMessage);
    if (closeWith !== undefined) ws.close(wireCode(closeWith));
    done(outcome);
  };
  const refuse = (reason: CloseReason, detail: string): void =>
    settle(fail(reason, detail), reason);
  const count = (chunk: Buffer): void => {
    received += chunk.length;
    if (received <= MAX_UNVERIFIED_BYTES || settled) return;
    settle(fail("PEER_MALFORMED", "too many bytes before the hello"));
    ws.terminate();
  };
  const onMessage = (data: RawData): void => {
    const bytes = data as Buffer;
    const frame = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
    const verified = verifyHello(frame, { exported, key }, own);
    if (!verified.ok) {
      refuse(verified.code, verified.reason);
      return;
    }
    if (!own.dialler) {
      const unwanted = options.admit(verified.value);
      if (unwanted !== undefined) {
        refuse(unwanted, "this node refuses the link");
        return;
      }
      send();
    }
    settle(ok(verified.value));
  };
  socket.on("data", count);
  ws.on("message", onMessage);
  ws.on("close", (wire) => {
    const reason = reasonOf(wire);
    settle(
      reason === "PEER_CLOSED"
        ? fail("PEER_HANDSHAKE_FAILED", "the peer closed the connection before the hello was done")
        : fail(reason, "the peer refused the link"),
    );
  });
  // Stays for the socket's lifetime: an error without a listener would crash the process.
  ws.on("error", (error) => {
    const reason = reasonOfError(error);
    settle(fail(reason === "PEER_CLOSED" ? "PEER_HANDSHAKE_FAILED" : reason, error.message));
  });
  if (own.dialler) send();
}
