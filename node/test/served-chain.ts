// The chain of a stored backup, served for `timed backup create` and `ship` by the node's own route, without a daemon.

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { toHex } from "@timecoin/protocol/codec/hex";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { genesisState, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { backupToken } from "@timecoin/sdk/node/backup";
import type { NodeStatus } from "@timecoin/sdk/node/status-schema";
import { fakeStatus } from "@timecoin/sdk/test/fake-status";
import { type HttpListener, listenHttp } from "../src/adapters/http/http-server.ts";
import type { LevelStore } from "../src/adapters/level-store/level-store.ts";
import { openLevelStore } from "../src/adapters/level-store/open.ts";
import { openNodeIdentity } from "../src/adapters/ws-transport/handshake/node-identity.ts";
import { appendBlocks } from "../src/backup/append-blocks.ts";
import { backupRoute } from "../src/daemon/backup/backup-route.ts";
import { readGenesis } from "../src/daemon/genesis-file.ts";
import { finished } from "../src/daemon/open-chain.ts";

const nodeSeed = (): Uint8Array => new Uint8Array(32).fill(7);

export interface ServedChain extends AsyncDisposable {
  readonly store: LevelStore;
  readonly genesisHash: string;
  readonly genesisFile: string;
  readonly nodeId: string;
  readonly from: URL;
  readonly token: string;
  /** What /status returns. At first, the node is caught up and has links to the validators. */
  readonly reported: { status: NodeStatus };
}

/** @param fixture the path of an archive that is a backup, or has one in the folder `backup`. */
export async function serveChain(fixture: string): Promise<ServedChain> {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-served-"));
  execFileSync("tar", ["-xzf", join(import.meta.dirname, "../..", fixture), "-C", folder]);
  const backup = existsSync(join(folder, "backup")) ? join(folder, "backup") : folder;
  const store = await openLevelStore({ directory: join(backup, "chain") });
  return await serve(store, join(backup, "genesis.json"), folder);
}

export interface GrowingChain extends ServedChain {
  /** Commits the blocks of the whole chain up to this height. */
  growTo(height: number): Promise<void>;
}

/** A node that has only the genesis of `whole` at first. */
export async function serveGrowing(whole: ServedChain): Promise<GrowingChain> {
  const folder = mkdtempSync(join(tmpdir(), "timecoin-served-"));
  const { genesis, genesisHash } = readGenesis(whole.genesisFile).choose(whole.store.genesisHash());
  const { utxos, head } = genesisState(genesis, genesisHash);
  const store = await openLevelStore({ directory: join(folder, "chain") });
  await finished((done) => store.initialise(genesisHash, utxos, head, done));
  const growTo = (height: number): Promise<void> => {
    const from = store.head()?.height ?? 0;
    const blocks = Array.from({ length: height - from }, (_, i) => whole.store.block(from + 1 + i));
    const options = { params: ledgerParamsOf(genesis, genesisHash), prunedHeight: 0 };
    return appendBlocks(store, Readable.from(blocks), options);
  };
  return { ...(await serve(store, whole.genesisFile, folder)), growTo };
}

/** Its disposal closes the store and removes the folder. */
export async function serve(
  store: LevelStore,
  genesisFile: string,
  folder: string,
): Promise<ServedChain> {
  const nodeKeyFile = join(folder, "own-key.json");
  writeFileSync(nodeKeyFile, formatSeed(nodeSeed()));
  const { genesisHash } = readGenesis(genesisFile).choose(store.genesisHash());
  const identity = openNodeIdentity(nodeSeed());
  const log = { info: () => undefined, warn: () => undefined };
  const config = {
    genesisFile,
    keys: { nodeKeyFile },
    dataDir: folder,
    store: { retainBlocks: 0 },
  };
  const stopping = new AbortController();
  const options = {
    config,
    identity,
    genesisHash,
    held: { store },
    log,
    metrics: { gauge: () => undefined },
  };
  const route = backupRoute(options, stopping.signal);
  const reported = { status: fakeStatus() };
  const respond: RequestListener = (request, response) => {
    if (request.url !== "/status") return route(request, response);
    response.setHeader("content-type", "application/json; charset=utf-8");
    response.end(JSON.stringify(reported.status));
  };
  const listener: HttpListener = await listenHttp(respond, {
    what: "operations",
    host: "127.0.0.1",
    port: 0,
  });
  return {
    store,
    genesisHash: toHex(genesisHash),
    genesisFile,
    nodeId: identity.nodeId,
    from: new URL(listener.url),
    token: backupToken(nodeSeed()),
    reported,
    [Symbol.asyncDispose]: async () => {
      stopping.abort();
      await listener.close(0);
      await finished((done) => store.close(done));
      rmSync(folder, { recursive: true });
    },
  };
}
