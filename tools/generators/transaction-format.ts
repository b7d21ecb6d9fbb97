// The sections of docs/reference/rpc.md on building transactions: the encoding, the signed bytes, ids and addresses.

import { MAX_TX_BYTES, MAX_TX_INPUTS, MAX_TX_OUTPUTS } from "@timecoin/protocol/types/limits";

export const TRANSACTION_FORMAT = `## Transactions

\`sendrawtransaction\` takes a transaction as hex: at most ${MAX_TX_BYTES / 1024} KiB, ${MAX_TX_INPUTS} inputs and ${MAX_TX_OUTPUTS} outputs. The encoding is
SSZ: numbers are little-endian, and an offset counts bytes from the start of the structure that contains it. Version 2 needs
rules version 4. [test-vectors.json](test-vectors.json) has examples of all formats in this section and the next two.

| part | bytes in version 2 | in version 1 | meaning |
| --- | --- | --- | --- |
| **body** | | | |
| version | 2 | 2 | 2 or 1 |
| offset of inputs | 4 | 4 | 78 in version 2, and 14 in version 1 |
| offset of outputs | 4 | 4 | the end of the inputs |
| offset of payload | 4 | 4 | the end of the outputs |
| offset of references | 4 | | the end of the payload |
| payer | 20 | | key hash of the address that the payment id belongs to |
| payment id | 16 | | see [Payment ids](#payment-ids) |
| expiry | 8 | | milliseconds since the Unix epoch, at most 7 days ahead |
| fee | 8 | | satoshi |
| order hash | 8 | | see [Payment ids](#payment-ids) |
| each input | 32 + 4 | 32 + 4 | txid of the transaction that created the coin (the genesis hash for a genesis coin), and the index of the output |
| each output | 8 + 20 | 8 + 20 | satoshi, and the owner's key hash |
| payload | 0 | 0 | empty for a payment |
| each reference | 2 + 16 | | the index of an output, in ascending order, and the reference in its receiver's address |
| **transaction** | | | |
| offset of body | 4 | 4 | 8 |
| offset of witnesses | 4 | 4 | 8 + size of the body |
| body | | | as above |
| each witness | 1 + 32 + 64 | 32 + 64 | the kind 1 (only in version 2), a public key, and its Ed25519 signature |

- A *domain* is its text, padded with zeros to 16 bytes. The txid is SHA-256(domain \`TIME/tx/1\` ‖ body).
- A signature covers 80 bytes: the domain \`TIME/tx-sig/1\` ‖ genesis hash ‖ txid. \`getblockchaininfo\` shows the genesis hash.
- In version 2, the payer's witness comes first. Each other owner of an input follows once, in the order of the inputs. Version 1
  has one witness for each input.
- The fee is the sum of the inputs minus the sum of the outputs, and version 2 must state exactly that. \`estimatefee\` returns the
  [lowest fee](protocol.md#fees).
- The rules in full: [protocol.md](protocol.md#transactions).

## Payment ids

The ledger accepts each payment id of a payer once. Derive the id and the order hash as follows, so that the SDK, \`time-cli\` and your client recognize each other's payments.

| | with an idempotency key | without one |
| --- | --- | --- |
| payment id | the first 16 bytes of SHA-256(domain \`TIME/payment/1\` ‖ payer's key hash ‖ key) | 16 random bytes |
| order hash | the first 8 bytes of SHA-256(domain \`TIME/order/1\` ‖ lines) | zeros |
| expiry of a further attempt | any | that of the first attempt |

The key is trimmed as by JavaScript's \`trim()\`, normalized to NFC, and encoded as UTF-8. It has 1 to 200 characters, none of which is a control character or U+FFFD.

Each output except the change is one *line* of 44 bytes: the key hash, the reference or 16 zeros, and the satoshi as 8 **big-endian** bytes. The lines are sorted by their bytes. A line whose amount the order leaves open, as with \`all\`, has 0 satoshi. A cancellation has no lines.

## Addresses

An address has 38 characters, or 60 with a reference. It is not Base58Check, whose length varies: a Base58Check library fails for about one address in 25.

1. Take the *key hash*: the first 20 bytes of SHA-256(public key). Append the 16 bytes of the reference, if there is one.
2. Append a checksum: the first 4 bytes of SHA-256(SHA-256(those bytes)). No version byte is added.
3. Read the 24 or 40 bytes as one big-endian number, and write it in base 58 with the digits \`123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz\`.
4. **Pad the number on the left with \`1\` to 33 digits, or to 55 with a reference.**
5. Put \`TIME1\` in front on Mainnet, and \`TIME0\` elsewhere. The checksum does not cover this prefix.

To decode, write the number as exactly 24 or 40 bytes. Refuse the reference of 16 bytes 0xff, which marks a cancellation, and that of 16 zeros, which an order hash cannot tell from none. \`validateaddress\` shows the parts of an address.
`;
