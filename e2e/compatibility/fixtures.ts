// Where the fixtures of the releases are (fixtures/README.md), and what is known of a stored devnet.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import type { KubeJson } from "../../tools/network/kube-access.ts";
import { fromRoot } from "../../tools/network/product-images.ts";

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
  /** From 0.2.0 on: the chain and the last signature that the signer of the third node reported. */
  readonly remoteSigner?: { readonly genesisHash: unknown; readonly last: unknown };
  /** From 0.2.0 on: the arguments of `time-cli send` with an idempotency key, for a final payment and an open one. */
  readonly keyedPayments?: readonly KeyedPayment[];
  /** From 0.3.0 on: a coin of the state in STATE_FOLDER, which the genesis inherits. */
  readonly inherited?: { readonly address: string; readonly amount: string };
}

export interface KeyedPayment {
  readonly args: readonly string[];
  readonly txid: string;
}

/** A payment in the backup that the operator has made. It is the only one to this receiver. */
export interface BucketFacts {
  readonly receiver: string;
  readonly amount: string;
}

/** The payment is only in the shipped blocks. */
export interface ShippingFacts extends BucketFacts {
  /** The last shipped block. */
  readonly lastBlock: { readonly height: number; readonly hash: string };
  /** It opens the keys in the bucket. */
  readonly identity: string;
  /** The flags with which `timed backup mark` made a mark. */
  readonly mark: { readonly name: string; readonly scope: string; readonly holder: string };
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
  readonly request: KeyedPayment;
}

export const STATE_FOLDER = "state";
export const WALLET = ["my.wallet", "--passphrase-file", "passphrase"] as const;

/** Its fixture is only a devnet, which needs `timed migrate`. */
export const FIRST_RELEASE = "0e70c893";

export const fixturePaths = (release: string) => ({
  folder: fromRoot("fixtures", release),
  devnet: fromRoot("fixtures", release, "devnet.tar.gz"),
  facts: fromRoot("fixtures", release, "devnet-facts.json"),
  resources: fromRoot("fixtures", release, "resources.json.gz"),
  signers: fromRoot("fixtures", release, "signers.json.gz"),
  consortium: fromRoot("fixtures", release, "consortium.json.gz"),
  bucket: fromRoot("fixtures", release, "bucket.tar.gz"),
  bucketFacts: fromRoot("fixtures", release, "bucket-facts.json"),
  shipping: fromRoot("fixtures", release, "shipping.json.gz"),
  shippingBucket: fromRoot("fixtures", release, "shipping-bucket.tar.gz"),
  shippingFacts: fromRoot("fixtures", release, "shipping-facts.json"),
  lastState: fromRoot("fixtures", release, "last-state.json"),
});

/** All but the first. */
export const releases = (): readonly string[] =>
  readdirSync(fromRoot("fixtures"), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== FIRST_RELEASE)
    .map(({ name }) => name);

function objectsIn(recording: string): readonly KubeJson[] {
  const text = gunzipSync(readFileSync(recording)).toString();
  return (JSON.parse(text) as { readonly objects: readonly KubeJson[] }).objects;
}

/** From all recordings of the release. */
export function customResourcesOf(release: string): readonly KubeJson[] {
  const { resources, signers, consortium, shipping } = fixturePaths(release);
  const objects = [resources, signers, consortium, shipping].filter(existsSync).flatMap(objectsIn);
  return objects.filter(({ apiVersion }) => String(apiVersion).startsWith("timecoin.dev/"));
}
