// The sections of docs/reference/rpc.md on building transactions: the encoding, the signed bytes, addresses and
// examples. The node's code produces the examples, and tools/checks/transaction-example.test.ts reproduces them independently.

import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { encodeTransactionBody } from "@timecoin/protocol/codec/transaction-schemas";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { generateKeyPair, keyHashOf } from "@timecoin/protocol/crypto/pure-keys";
import { MAX_TX_BYTES, MAX_TX_INPUTS, MAX_TX_OUTPUTS } from "@timecoin/protocol/types/limits";
import { signTransfer } from "@timecoin/sdk/draft/sign-transfer";
import { code, table } from "./markdown.ts";

const FORMAT = `## Transactions

\`sendrawtransaction\` takes a transaction as hex: at most ${MAX_TX_BYTES / 1024} KiB, ${MAX_TX_INPUTS} inputs and ${MAX_TX_OUTPUTS} outputs. The encoding is
SSZ: numbers are little-endian, and an offset counts bytes from the start of the structure that contains it.

| part | bytes | meaning |
| --- | --- | --- |
| **body** | | |
| version | 2 | 1 |
| offset of inputs | 4 | 14 |
| offset of outputs | 4 | 14 + 36 × inputs |
| offset of payload | 4 | the end of the outputs |
| each input | 32 + 4 | txid of the transaction that created the coin (the genesis hash for a genesis coin), and the index of the output |
| each output | 8 + 20 | satoshi, and the first 20 bytes of SHA-256(public key) of the owner |
| payload | 0 | empty in this version |
| **transaction** | | |
| offset of body | 4 | 8 |
| offset of witnesses | 4 | 8 + size of the body |
| body | | as above |
| each witness, one for each input | 32 + 64 | public key of the coin's owner, and its Ed25519 signature |

- txid = SHA-256(domain \`TIME/tx/1\`, padded with zeros to 16 bytes ‖ body).
- The signature covers 80 bytes: the domain \`TIME/tx-sig/1\`, padded to 16 bytes ‖ genesis hash ‖ txid. \`getblockchaininfo\` shows the
  genesis hash. One key signs all of its inputs with the same signature.
- The fee is the sum of the inputs minus the sum of the outputs. \`getmempoolinfo\` shows the rule: at least \`minFeeSatoshi\`, and at
  least \`feePermille\` thousandths of all outputs, rounded up. From \`rulesVersion\` 2 on that share is 0, and
  [more than two outputs may cost more](protocol.md#fees).
- [An address](#addresses) is the text of an output's 20 bytes.
- The rules in full: [protocol.md](protocol.md#transactions).
`;

/** The example's parts by name, as hex or decimal text. */
function exampleRows(): readonly (readonly [string, string])[] {
  const owner = generateKeyPair(new Uint8Array(32).fill(1));
  const receiver = generateKeyPair(new Uint8Array(32).fill(2));
  const genesisHash = new Uint8Array(32).fill(3);
  const coin = { txid: fromHex("04".repeat(32)), index: 5 };
  const body = {
    version: 1,
    inputs: [coin],
    outputs: [
      { value: 150_000_000n, address: keyHashOf(receiver.publicKey) },
      { value: 49_800_199n, address: keyHashOf(owner.publicKey) },
    ],
    payload: new Uint8Array(),
  };
  const transaction = signTransfer(body, owner, genesisHash);
  const [witness] = transaction.witnesses;
  return [
    ["seed of the owner", toHex(owner.seed)],
    ["public key of the owner", toHex(owner.publicKey)],
    ["20 bytes of the owner", toHex(keyHashOf(owner.publicKey))],
    ["20 bytes of the receiver", toHex(keyHashOf(receiver.publicKey))],
    ["genesis hash", toHex(genesisHash)],
    ["coin: txid", toHex(coin.txid)],
    ["coin: index", String(coin.index)],
    ["paid, in satoshi", String(body.outputs[0]?.value)],
    ["change, in satoshi", String(body.outputs[1]?.value)],
    ["body", toHex(encodeTransactionBody(body))],
    ["txid", toHex(txidOf(body))],
    ["signed bytes", toHex(txSignBytes(genesisHash, txidOf(body)))],
    ["signature", toHex(witness?.signature ?? new Uint8Array())],
    ["transaction", toHex(encodeTransaction(transaction))],
  ];
}

const ADDRESSES = `## Addresses

An address always has 38 characters. It is not Base58Check, whose length varies: a Base58Check library fails for about one address in 25.

1. Take the first 20 bytes of SHA-256(public key).
2. Append a checksum: the first 4 bytes of SHA-256(SHA-256(those 20 bytes)). No version byte is added.
3. Read the 24 bytes as one big-endian number, and write it in base 58 with the digits \`123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz\`.
4. **Pad the number on the left with \`1\` to 33 digits.**
5. Put \`TIME1\` in front on Mainnet, and \`TIME0\` elsewhere. The checksum does not cover this prefix.

To decode, write the number as exactly 24 bytes. \`validateaddress\` shows the 20 bytes of an address.
`;

/** The bytes that fill the seeds of an address without padding, and of one with it. */
const ADDRESS_SEEDS = [1, 44];

function addressRows(): readonly (readonly string[])[] {
  return ADDRESS_SEEDS.map((byte) => {
    const { publicKey } = generateKeyPair(new Uint8Array(32).fill(byte));
    const texts = [addressOf(publicKey, "testnet"), addressOf(publicKey, "mainnet")];
    return [toHex(publicKey), ...texts].map(code);
  });
}

export function transactionFormat(): string {
  const rows = exampleRows().map(([name, value]) => [name, code(value)]);
  return [
    FORMAT,
    "### An example\n",
    "A coin of 2 TIME pays 1.5 TIME; the rest less a fee of 199,801 satoshi is change.\n",
    `${table(["part", "value"], rows)}\n`,
    ADDRESSES,
    "The second of these examples needs the padding.\n",
    `${table(["public key", "on testnets and devnets", "on Mainnet"], addressRows())}\n`,
  ].join("\n");
}
