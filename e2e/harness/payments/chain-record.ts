// What the blocks of an archive hold. The trials judge by this, and never by what a client or an index reports.

import { decodeBlock } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { blockHashOf, txidOf } from "@timecoin/protocol/crypto/ids";
import { referenceOf } from "@timecoin/protocol/ledger/payment-terms";
import type { Satoshi } from "@timecoin/protocol/types/chain";
import type { Network } from "@timecoin/sdk";

export interface Output {
  /** With its reference. */
  readonly to: string;
  readonly value: Satoshi;
  readonly txid: string;
  /** 0 on an earlier chain. */
  readonly height: number;
  readonly blockhash: string;
}

export class ChainRecord {
  readonly #archive: Network;
  readonly #inherited: readonly Output[];
  readonly #blocks: { readonly hash: string; readonly outputs: readonly Output[] }[] = [];
  #byReceiver = new Map<string, Output[]>();
  #txids = new Set<string>();

  /** @param earlier the outputs of the earlier chain, up to the block that this one inherits. */
  constructor(archive: Network, earlier: readonly Output[] = []) {
    this.#archive = archive;
    this.#inherited = earlier.map((output) => ({ ...output, height: 0, blockhash: "" }));
  }

  /** In the order of the chain. */
  get outputs(): readonly Output[] {
    return [...this.#inherited, ...this.#blocks.flatMap(({ outputs }) => outputs)];
  }

  listOutputsTo(receiver: string): readonly Output[] {
    return this.#byReceiver.get(receiver) ?? [];
  }

  has(txid: string): boolean {
    return this.#txids.has(txid);
  }

  /** Drops the blocks that a restore has undone, and reads the new ones. */
  async update(): Promise<void> {
    const blocks = this.#blocks;
    const top = await this.#archive.call("getblockcount");
    blocks.splice(top);
    while (blocks.length > 0 && (await this.#read(blocks.length)).hash !== blocks.at(-1)?.hash)
      blocks.pop();
    while (blocks.length < top) blocks.push(await this.#read(blocks.length + 1));
    this.#byReceiver = Map.groupBy(this.outputs, ({ to }) => to);
    this.#txids = new Set(this.outputs.map(({ txid }) => txid));
  }

  async #read(height: number) {
    const hex = await this.#archive.call("getblock", { block: height, verbosity: 0 });
    const { header, transactions } = decodeBlock(fromHex(hex as string));
    const blockhash = toHex(blockHashOf(header));
    // A successor pays out the inherited coins in transactions that nobody has signed.
    const outputs = transactions
      .filter(({ witnesses }) => witnesses.length > 0)
      .flatMap(({ body }) => {
        const place = { txid: toHex(txidOf(body)), height, blockhash };
        return body.outputs.map(({ address, value }, index) => ({
          to: encodeAddress(address, "testnet", referenceOf(body, index)),
          value,
          ...place,
        }));
      });
    return { hash: blockhash, outputs };
  }
}
