// Where the fixtures of the releases are (fixtures/README.md), and what is known of a stored devnet.

import { readdirSync, readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import type { KubeJson } from "../tools/network/kube-access.ts";
import { fromRoot } from "../tools/network/product-images.ts";

/** What the programs that made a devnet reported of it. */
export interface ChainFacts {
  readonly stoppedAtMs: number;
  readonly genesisHash: string;
  /** The last block of the first node, which the backup ends with too. */
  readonly height: number;
  readonly blockHash: string;
  /** Calls to the first node after its last block. */
  readonly answers: readonly {
    readonly method: string;
    readonly params: readonly unknown[];
    readonly result: unknown;
  }[];
}

/** The same facts for a devnet that opens without a migration. */
export interface DevnetFacts extends ChainFacts {
  /** One for each node. */
  readonly signers: readonly {
    readonly publicKey: string | null;
    readonly lastSignedHeight: number;
  }[];
  /** A payment that the first node had accepted and that was not final. */
  readonly waitingTxid: string;
  /** Absent for the rules-1 build, which has neither wallets nor an SDK. */
  readonly clients?: ClientFacts;
}

/** What wallets and programs had stored when the devnet stopped. */
export interface ClientFacts {
  /** What `wallet balance` printed for WALLET. */
  readonly walletBalance: object;
  /** Of draft.json, which spends the wallet's coin and is not signed yet. */
  readonly draftTxid: string;
  /** The SDK's prepare() returned it, and it was never submitted. */
  readonly prepared: { readonly txid: string; readonly hex: string };
  /** A follower of `address` stopped at `cursor`. `rest` has the txids of the later payments. */
  readonly follower: {
    readonly address: string;
    readonly cursor: string;
    readonly rest: readonly string[];
  };
  /** The arguments of `send-to-address` with which the first node's wallet paid, and that payment. */
  readonly request: { readonly args: readonly string[]; readonly txid: string };
}

export const WALLET = ["my.wallet", "--passphrase-file", "passphrase"] as const;

/** Its fixture is only a devnet, which needs `timed migrate`. */
export const FIRST_RELEASE = "0e70c893";

export const fixturePaths = (release: string) => ({
  folder: fromRoot("fixtures", release),
  devnet: fromRoot("fixtures", release, "devnet.tar.gz"),
  facts: fromRoot("fixtures", release, "devnet-facts.json"),
  resources: fromRoot("fixtures", release, "resources.json.gz"),
});

/** All but the first. */
export const releases = (): readonly string[] =>
  readdirSync(fromRoot("fixtures"), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== FIRST_RELEASE)
    .map(({ name }) => name);

export function customResourcesOf(release: string): readonly KubeJson[] {
  const text = gunzipSync(readFileSync(fixturePaths(release).resources)).toString();
  const { objects } = JSON.parse(text) as { readonly objects: readonly KubeJson[] };
  return objects.filter(({ apiVersion }) => String(apiVersion).startsWith("timecoin.dev/"));
}
