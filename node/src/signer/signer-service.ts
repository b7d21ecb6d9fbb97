// Responds to the requests of authenticated clients. A node gets votes and proposals, through the
// guard. An administrator gets everything else, and each such act is logged.

import { setImmediate } from "node:timers/promises";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { fail, ok } from "@timecoin/protocol/types/errors";
import {
  type HeldKey,
  parseSignerLine,
  type SignerRequest,
  SignerRequestSchema,
  type SignerResult,
  type SignerStatus,
} from "@timecoin/runtime/signer/signer-protocol";
import type { Clock, Log, SignPosition } from "../ports.ts";
import type { KeyBackend } from "./key-backend.ts";
import { NodeLease } from "./node-lease.ts";
import { type ConsensusBytes, readSignedBytes } from "./signed-bytes.ts";
import type { SignerGuard } from "./signer-guard.ts";

/** One object for each connection. */
export interface Client {
  readonly id: string;
  readonly role: "node" | "admin";
  readonly ip: string | undefined;
}

export interface SignerServiceOptions {
  readonly guard: SignerGuard;
  readonly backends: readonly KeyBackend[];
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly log: Log;
}

type RequestOf<M> = Extract<SignerRequest, { method: M }>;

interface FoundKey {
  readonly key: HeldKey;
  readonly backend: KeyBackend;
}

export class SignerService {
  readonly #options: SignerServiceOptions;
  readonly #lease = new NodeLease();
  /** By public key, as of the last status. */
  #keys: ReadonlyMap<string, FoundKey> = new Map();

  constructor(options: SignerServiceOptions) {
    this.#options = options;
  }

  /** @throws CodedError SIGN_DISK or SIGN_STATE_DAMAGED, after which the process must end. */
  async respond(client: Client, line: string): Promise<SignerResult<object>> {
    const parsed = parseSignerLine(SignerRequestSchema, line);
    if (!parsed.ok) return parsed;
    const request = parsed.value;
    this.#lease.heard(client, this.#nowMs());
    if (request.method === "status") return ok(await this.status());
    if (request.method === "sign") return await this.#sign(client, request);
    if (client.role !== "admin")
      return fail("SIGNER_FORBIDDEN", `${request.method} needs an administrator`);
    const result = await this.#administer(request);
    if (result.ok)
      this.#options.log.info(
        { admin: client.id, ...request, ...result.value },
        "done for an administrator",
      );
    return result;
  }

  closed(client: Client): void {
    this.#lease.closed(client);
  }

  async status(): Promise<SignerStatus> {
    const { guard, backends } = this.#options;
    const found = new Map<string, FoundKey>();
    let problem: string | null = null;
    for (const backend of backends) {
      const listed = await backend.keys();
      if (listed.ok) for (const key of listed.value) found.set(key.publicKey, { key, backend });
      else problem = listed.reason;
    }
    this.#keys = found;
    const { genesisHash = null, last = null } = guard.state ?? {};
    return {
      keys: [...found.values()].map(({ key }) => key),
      problem,
      genesisHash,
      last: last && { height: last.height, round: last.round, step: last.step },
      hasNode: this.#lease.isHeld(this.#nowMs()),
    };
  }

  async #sign(client: Client, request: RequestOf<"sign">): Promise<SignerResult<object>> {
    const { publicKey, bytes, after } = request;
    const message = fromHex(bytes);
    const read = readSignedBytes(message);
    if (!read.ok) return read;
    const what = read.value;
    if (what.kind === "consensus" && client.role !== "node")
      return fail("SIGNER_FORBIDDEN", "only the node may request votes and proposals");
    if (what.kind !== "consensus" && client.role !== "admin")
      return fail("SIGNER_FORBIDDEN", `a node may not request a signature for ${what.kind}`);
    const found = await this.#find(publicKey);
    if (!found.ok) return found;
    if (what.kind === "rotate") {
      const next = await this.#find(what.newKey);
      if (!next.ok)
        return fail(next.code, `a rotation needs both keys in the signer: ${next.reason}`);
    }
    if (what.kind !== "consensus")
      this.#options.log.info(
        { admin: client.id, ...what, publicKey, bytes },
        "signing for an administrator",
      );
    const signed = await (what.kind === "consensus"
      ? this.#signGuarded(client, found.value, what, after)
      : found.value.backend.sign(found.value.key, message));
    return signed.ok ? ok({ signature: toHex(signed.value) }) : signed;
  }

  /** The back end works while the guard writes. Its signature is returned only if the guard has allowed it. */
  async #signGuarded(
    client: Client,
    { backend, key }: FoundKey,
    what: ConsensusBytes,
    after: SignPosition | undefined,
  ): Promise<SignerResult<Uint8Array>> {
    const { guard, log } = this.#options;
    const isExpected = !this.#lease.excludes(client, this.#nowMs()) && guard.expects(what, after);
    const early = isExpected ? backend.sign(key, what.signBytes) : undefined;
    // The write blocks this thread, so the request to Vault must leave first.
    await setImmediate();
    const nowMs = this.#nowMs();
    if (this.#lease.excludes(client, nowMs))
      return fail("SIGNER_BUSY", "the signer serves another connection with this node key");
    const allowed = guard.allow(what, after);
    if (!allowed.ok) return allowed;
    if (!this.#lease.isHeld(nowMs))
      log.info({ ip: client.ip, height: what.height }, "signing for a node");
    this.#lease.take(client, nowMs);
    return await (early ?? backend.sign(key, what.signBytes));
  }

  async #find(publicKey: string): Promise<SignerResult<FoundKey>> {
    const problem = this.#keys.has(publicKey) ? null : (await this.status()).problem;
    const found = this.#keys.get(publicKey);
    if (found !== undefined) return ok(found);
    return problem === null
      ? fail("SIGNER_KEY_UNKNOWN", `the signer does not hold the key ${publicKey}`)
      : fail("SIGNER_BACKEND", problem);
  }

  async #administer(
    request: RequestOf<"createKey" | "serve" | "rewind">,
  ): Promise<SignerResult<object>> {
    const { guard, backends } = this.#options;
    switch (request.method) {
      case "createKey": {
        const backend = backends.find((each) => each.create !== undefined);
        const created = await backend?.create?.(request.version);
        return (
          created ??
          fail(
            "SIGNER_BACKEND",
            "only a signer with Vault creates keys: start it with --vault-address",
          )
        );
      }
      case "serve":
        return ok({ changed: guard.serve(request.genesisHash) });
      case "rewind": {
        if (guard.isAbove(request.height) && this.#lease.isHeld(this.#nowMs()))
          return fail("SIGNER_BUSY", "a node is using the signer: stop it before a rewind");
        const rewound = guard.rewind(request.genesisHash, request.height);
        return rewound.ok ? ok({ changed: rewound.value }) : rewound;
      }
    }
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }
}
