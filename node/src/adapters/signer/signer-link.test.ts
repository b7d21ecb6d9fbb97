import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createServer } from "node:tls";
import { toHex } from "@timecoin/protocol/codec/hex";
import { generateKeyPair, nodeIdOf, signWithSeed } from "@timecoin/protocol/crypto/pure-keys";
import { MUTUAL_TLS, pinnedTlsSettings } from "@timecoin/runtime/pinned-tls";
import { SignerClient } from "@timecoin/runtime/signer/signer-client";
import { expect, it, onTestFinished } from "vitest";
import { RecordedMetrics } from "../../../test/recorded-metrics.ts";
import type { RemoteResult } from "../../ports.ts";
import { createLog } from "../log.ts";
import { systemClock } from "../system-clock.ts";
import { SignerLink } from "./signer-link.ts";

const { seed, publicKey } = generateKeyPair(new Uint8Array(32).fill(1));
const request = {
  height: 1,
  round: 0,
  step: 2,
  signBytes: Uint8Array.of(1),
  publicKey,
  after: undefined,
} as const;
const line = (value: object) => `${JSON.stringify({ ok: true, value })}\n`;
const SIGNED = line({ signature: toHex(signWithSeed(seed, request.signBytes)) });

/** A link to a server that sends these responses in turn, and closes the connection for an empty one. */
async function linkTo(...responses: string[]) {
  const server = createServer({ ...MUTUAL_TLS, ...pinnedTlsSettings(seed) }, (socket) => {
    socket.on("error", () => undefined);
    socket.on("data", () => {
      const response = responses.shift();
      if (response) socket.write(response);
      else socket.destroy();
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = {
    id: nodeIdOf(publicKey),
    host: "127.0.0.1",
    port: (server.address() as AddressInfo).port,
  };
  const link = new SignerLink({
    client: new SignerClient({ address, identity: seed, timeoutMs: 60_000 }),
    address: "signer",
    publicKeys: [publicKey],
    genesisHash: new Uint8Array(32),
    clock: { ...systemClock, startTimer: () => ({ cancel: () => undefined }) },
    log: createLog({ level: "error", format: "json" }),
    metrics: new RecordedMetrics(),
  });
  onTestFinished(() => {
    link.close();
    server.close();
  });
  return { link, sign: () => new Promise<RemoteResult>((done) => link.request(request, done)) };
}

it.each([
  ["an invalid signature", line({ signature: "11".repeat(64) }), "SIGNER_PROTOCOL"],
  ["a short signature", line({ signature: "11" }), "SIGNER_PROTOCOL"],
  ["no JSON", "HTTP/1.1 400\n", "SIGNER_PROTOCOL"],
  ["an unknown code", '{"ok":false,"code":"CHAIN_FORKED","reason":""}\n', "SIGNER_PROTOCOL"],
  ["two responses", SIGNED + SIGNED, "SIGNER_UNREACHABLE"],
  ["a response without an end", "x".repeat(300_000), "SIGNER_UNREACHABLE"],
  ["a closed connection", "", "SIGNER_UNREACHABLE"],
  [
    "control characters",
    '{"ok":false,"code":"SIGNER_BACKEND","reason":"\\u001b[2J"}\n',
    "SIGNER_BACKEND",
  ],
])("reports %s, and signs with the next request", async (_, response, code) => {
  const { link, sign } = await linkTo(response, SIGNED);
  expect(await sign()).toMatchObject({ code });
  expect(link.status.problem).toEqual({ code, reason: expect.stringMatching(/^\P{C}+$/u) });
  expect(await sign()).toMatchObject({ ok: true });
  expect(link.status.problem).toBeNull();
});
