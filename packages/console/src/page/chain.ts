// A network's chain through the SDK, whose calls the console passes on to a member. Proofs are checked in this browser,
// against a genesis that does not come from a node.

import type { LightBlock } from "@timecoin/protocol/types/chain";
import type { FinalityProof, Methods, Network } from "@timecoin/sdk";
import { failureOf, read } from "./load.ts";
import { pathIn, urlOf } from "./location.ts";

/** The views try again themselves. */
const TIMEOUT_MS = 1_500;
/** Longer than the console takes to try other members, so that its own error arrives. */
const REQUEST_MS = 30_000;
const TIMEOUTS = { timeoutMs: TIMEOUT_MS, requestTimeoutMs: REQUEST_MS };

export interface Proof extends FinalityProof {
  /** The genesis is older than the trust period. */
  readonly isTrustOld: boolean;
}

/** Keeps a result, but not a failure. */
function once<T>(make: () => Promise<T>): () => Promise<T> {
  let kept: Promise<T> | undefined;
  return () =>
    (kept ??= make().catch((error: unknown) => {
      kept = undefined;
      throw error;
    }));
}

/** Undefined if the member does not have it. */
export const unlessMissing = <T>(call: Promise<T>): Promise<T | undefined> =>
  call.catch((error: unknown) => {
    if (!["RPC_NOT_FOUND", "HISTORY_INCOMPLETE"].includes(failureOf(error).code)) throw error;
    return undefined;
  });

export class Chain {
  readonly network: () => Promise<Network>;
  /** Only proofs need the genesis, which takes long to check. */
  readonly #anchored: () => Promise<Network>;

  constructor(id: string) {
    const url = location.origin + urlOf(["api", ...pathIn(id, "rpc")]);
    this.network = once(async () => {
      const { connect } = await import("./sdk.ts");
      return await connect(url, TIMEOUTS);
    });
    this.#anchored = once(async () => {
      const { genesisHash } = await this.network();
      const { connect } = await import("./sdk.ts");
      return await connect(url, {
        ...TIMEOUTS,
        genesisHash,
        genesis: await read<string>(pathIn(id, "genesis")),
      });
    });
  }

  async call<M extends keyof Methods>(
    method: M,
    params: Methods[M]["params"],
  ): Promise<Methods[M]["result"]> {
    return await (await this.network()).call(method, ...([params] as never));
  }

  /** The parts of an address that has a reference. Undefined for any other text. */
  async splitAddress(text: string): Promise<{ owner: string; reference: string } | undefined> {
    const { addressNetworkOf, decodeReceiver, encodeAddress, toHex } = await import("./sdk.ts");
    const network = addressNetworkOf((await this.network()).profile);
    const receiver = decodeReceiver(text, network);
    if (!receiver.ok || receiver.value.reference === undefined) return undefined;
    const { address, reference } = receiver.value;
    return { owner: encodeAddress(address, network), reference: toHex(reference) };
  }

  /** As the member shows it. Nothing of it is proven. */
  async lightBlock(height: number): Promise<LightBlock> {
    const { lightBlockAt } = await import("./sdk.ts");
    const client = { url: "the member", call: () => this.call("getlightblock", { height }) };
    return await lightBlockAt(client, height);
  }

  async prove(what: { readonly height: number } | { readonly txid: string }): Promise<Proof> {
    const network = await this.#anchored();
    try {
      return { ...(await network.verify(what)), isTrustOld: false };
    } catch (error) {
      if ((error as { code?: string }).code !== "TRUST_OLD") throw error;
      return { ...(await network.verify({ ...what, trustPeriodMs: Infinity })), isTrustOld: true };
    }
  }
}
