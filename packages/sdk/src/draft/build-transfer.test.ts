import { encodeTransaction } from "@timecoin/protocol/codec/chain";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { generateKeyPair, verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import { type LedgerParams, minimumFee } from "@timecoin/protocol/ledger/params";
import { checkSpend, identify } from "@timecoin/protocol/ledger/validate-transaction";
import { ledgerWorld } from "@timecoin/protocol/test/ledger-fixtures";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import { MAX_TX_BYTES } from "@timecoin/protocol/types/limits";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  buildSweep,
  buildTransfer,
  type Coin,
  MAX_COINS,
  MAX_RECEIVERS,
  type Transfer,
  type TransferRequest,
} from "./build-transfer.ts";
import { signTransfer } from "./sign-transfer.ts";

const TO = new Uint8Array(20).fill(1);
const OWN = new Uint8Array(20).fill(2);
const RULES = { minFee: 1_000n, feePermille: 1, dust: 546n };

const coinsOf = (values: readonly bigint[]): Coin[] =>
  values.map((value, index) => ({ outPoint: { txid: new Uint8Array(32), index }, value }));

const request = (values: readonly bigint[], amount: bigint, changes = {}): TransferRequest => ({
  coins: coinsOf(values),
  to: TO,
  changeTo: OWN,
  amount,
  leastFee: 0n,
  rules: RULES,
  ...changes,
});

function build(...args: Parameters<typeof request>) {
  const result = buildTransfer(request(...args));
  if (!result.ok) throw new Error(result.reason);
  return result.value;
}

const code = (...args: Parameters<typeof request>) => {
  const result = buildTransfer(request(...args));
  return result.ok ? "ok" : result.code;
};

describe("buildTransfer", () => {
  it("spends extra coins into the change", () => {
    const extra = [{ outPoint: { txid: new Uint8Array(32).fill(1), index: 0 }, value: 700n }];
    const rules = { ...RULES, feePermille: 0, rulesVersion: 4 };
    const { coins, fee, change } = build([100_000n], 50_000n, { extra, rules });
    expect([coins.length, fee, change]).toEqual([2, 1_000n, 49_700n]);
  });

  it("pays the amount, the least fee, and the change back", () => {
    const { body, fee, change } = build([10_000_000n], 5_000_000n);
    // ceil(10,000,000 / 1001) = 9,991: 0.1 % of the 9,990,009 that the outputs hold.
    expect([fee, change]).toEqual([9_991n, 4_990_009n]);
    expect(body.outputs).toEqual([
      { value: 5_000_000n, address: TO },
      { value: 4_990_009n, address: OWN },
    ]);
  });

  it("spends the coin that makes the smallest fee", () => {
    const { coins } = build([100_000_000_000n, 9_000_000n, 20_000_000n], 8_000_000n);
    expect(coins.map(({ value }) => value)).toEqual([9_000_000n]);
  });

  it("joins small coins rather than break a large one, and takes no needless coin", () => {
    const { coins } = build([1_000_000n, 6_000_000n, 5_000_000n, 10_000_000_000n], 10_000_000n);
    expect(coins.map(({ value }) => value)).toEqual([5_000_000n, 6_000_000n]);
  });

  it("makes no change below the dust limit: it goes to the fee", () => {
    const { body, fee, change } = build([101_500n], 100_000n);
    expect([body.outputs.length, fee, change]).toEqual([1, 1_500n, 0n]);
    expect(build([101_546n], 100_000n).change).toBe(546n);
  });

  it("pays a higher fee when asked to", () => {
    const { fee, change } = build([10_000_000n], 5_000_000n, { leastFee: 50_000n });
    expect([fee, change]).toEqual([50_000n, 4_950_000n]);
  });

  it("refuses dust, and what the coins cannot pay", () => {
    expect(code([10_000n], 545n)).toBe("TX_DUST");
    expect(code([], 1_000n)).toBe("FUNDS_INSUFFICIENT");
    expect(code([100_999n], 100_000n)).toBe("FUNDS_INSUFFICIENT");
    expect(code([101_000n], 100_000n)).toBe("ok");
  });

  it("spends as many coins as fit, the larger ones if need be, and says when they do not", () => {
    const values = Array.from({ length: MAX_COINS + 50 }, (_, n) => 1_000n + BigInt(n));
    const largest = values.slice(50).reduce((sum, value) => sum + value, 0n);
    expect(build(values, largest - 1_000n).coins).toHaveLength(MAX_COINS);
    expect(code(values, largest)).toBe("FUNDS_FRAGMENTED");
  });

  it("makes valid transactions of a size the rules admit, whatever the coins", async () => {
    const value = fc.bigInt({ min: 1n, max: 10n ** 12n });
    const coins = fc.array(value, { maxLength: 700 });
    const rules = fc.record({
      minFee: fc.bigInt({ min: 0n, max: 5_000n }),
      feePermille: fc.integer({ min: 0, max: 1000 }),
      dust: fc.bigInt({ min: 1n, max: 1_000n }),
    });
    await fc.assert(
      fc.property(
        coins,
        value,
        rules,
        fc.bigInt({ min: 0n, max: 10_000n }),
        (values, amount, rule, leastFee) => {
          const result = buildTransfer(request(values, amount, { rules: rule, leastFee }));
          if (!result.ok) {
            const total = values.reduce((sum, one) => sum + one, 0n);
            const fee = minimumFee(amount, rule);
            const need = amount + (leastFee > fee ? leastFee : fee);
            if (result.code === "FUNDS_INSUFFICIENT") expect(total).toBeLessThan(need);
            return;
          }
          const { body, fee, change, coins: spent } = result.value;
          const paidIn = spent.reduce((sum, coin) => sum + coin.value, 0n);
          const paidOut = body.outputs.reduce((sum, output) => sum + output.value, 0n);
          expect(paidIn).toBe(paidOut + fee);
          expect(fee).toBeGreaterThanOrEqual(minimumFee(paidOut, rule));
          expect(fee).toBeGreaterThanOrEqual(leastFee);
          if (change > 0n) expect(change).toBeGreaterThanOrEqual(rule.dust);
          expect(new Set(body.inputs.map(({ index }) => index)).size).toBe(body.inputs.length);
          const witness = { publicKey: new Uint8Array(32), signature: new Uint8Array(64) };
          const witnesses = body.inputs.map(() => witness);
          expect(encodeTransaction({ body, witnesses }).length).toBeLessThanOrEqual(MAX_TX_BYTES);
        },
      ),
      { numRuns: 200 },
    );
  });
});

describe.each([1, 2])("under the ledger's rules of version %i", (rulesVersion) => {
  const { params: base } = ledgerWorld();
  const paramsOf = fc
    .record({
      minFee: fc.bigInt({ min: 0n, max: 5_000n }),
      dust: fc.bigInt({ min: 1n, max: 1_000n }),
    })
    .map((some) => ({ ...base, ...some, rulesVersion, feePermille: rulesVersion < 2 ? 1 : 0 }));
  /** Short lists, and lists around the limits of a transaction. */
  const listOf = (max: bigint, maxLength: number) => {
    const value = fc.bigInt({ min: 1_000n, max });
    return fc.oneof(
      fc.array(value, { minLength: 1, maxLength: 6 }),
      fc.array(value, { minLength: maxLength - 140, maxLength, size: "max" }),
    );
  };
  const leastFees = fc.constantFrom(0n, 7_000n);
  const sum = (all: readonly { readonly value: bigint }[]) =>
    all.reduce((total, { value }) => total + value, 0n);

  /** The fee that the ledger sees, or its reason to refuse. */
  function ledgerFee({ body }: Transfer, coins: readonly Coin[], params: LedgerParams) {
    const witness = { publicKey: new Uint8Array(32), signature: new Uint8Array(64) };
    const tx = identify({ body, witnesses: body.inputs.map(() => witness) });
    const utxo = ({ index }: OutPoint) =>
      coins[index] && { ...coins[index], address: OWN, height: 1 };
    const priced = checkSpend(tx, { utxo }, params);
    return priced.ok ? priced.value.fee : priced.reason;
  }

  it("a payment to many is valid, and pays each receiver in order", async () => {
    const seen = new Set<string>();
    const cases = fc.tuple(
      listOf(10n ** 7n, 520),
      listOf(10n ** 7n, MAX_RECEIVERS),
      paramsOf,
      leastFees,
    );
    await fc.assert(
      fc.property(cases, ([values, [amount = 0n, ...more], rules, leastFee]) => {
        const others = more.map((value, at) => ({ value, address: new Uint8Array(20).fill(at) }));
        const order = request(values, amount, {
          others,
          rules,
          leastFee,
          maxFee: 10n ** 12n,
        });
        const built = buildTransfer(order);
        if (!built.ok) {
          expect(built.code).toMatch(/^FUNDS_/);
          return;
        }
        const { body, fee, change } = built.value;
        seen.add(others.length > 6 ? "many" : "few");
        expect(ledgerFee(built.value, order.coins, rules)).toBe(fee);
        expect(fee).toBeGreaterThanOrEqual(leastFee);
        const back = change > 0n ? [{ value: change, address: OWN }] : [];
        expect(body.outputs).toEqual([{ value: amount, address: TO }, ...others, ...back]);
      }),
      {
        numRuns: 60,
        // The largest transaction that it can make, and the smallest.
        examples: [
          [
            [
              Array(311).fill(1_650_000n),
              Array(MAX_RECEIVERS).fill(1_000_000n),
              { ...base, rulesVersion, feePermille: 2 - rulesVersion },
              0n,
            ],
          ],
          [[[10n ** 7n], [1_000n], { ...base, rulesVersion, feePermille: 2 - rulesVersion }, 0n]],
        ],
      },
    );
    expect(seen.size).toBe(2);
  });

  it("a sweep is valid, leaves nothing, and pays no satoshi too much", async () => {
    await fc.assert(
      fc.property(listOf(10n ** 12n, 520), paramsOf, leastFees, (values, rules, leastFee) => {
        const coins = coinsOf(values);
        const built = buildSweep({ coins, to: TO, leastFee, rules });
        if (!built.ok) {
          expect(built.code).toBe(sum(coins) < 8_000n ? "FUNDS_INSUFFICIENT" : "FUNDS_FRAGMENTED");
          expect(sum(coins) < 8_000n || coins.length > MAX_COINS).toBe(true);
          return;
        }
        const { body, fee } = built.value;
        expect(ledgerFee(built.value, coins, rules)).toBe(fee);
        expect(body.outputs).toEqual([{ value: sum(coins) - fee, address: TO }]);
        const outputs = [{ value: sum(coins) - fee + 1n, address: TO }];
        const cheaper = ledgerFee({ ...built.value, body: { ...body, outputs } }, coins, rules);
        expect(fee === leastFee || typeof cheaper === "string").toBe(true);
      }),
      { numRuns: 60 },
    );
  });
});

describe("signTransfer", () => {
  it("signs every input over the genesis hash and the txid", () => {
    const key = generateKeyPair(new Uint8Array(32).fill(7));
    const genesisHash = new Uint8Array(32).fill(8);
    const { body } = build([6_000n, 5_000n], 9_000n);
    const { witnesses } = signTransfer(body, key, genesisHash);
    expect(witnesses).toHaveLength(2);
    const message = txSignBytes(genesisHash, txidOf(body));
    for (const { signature, publicKey } of witnesses) {
      expect(verifyPure(signature, message, publicKey)).toBe(true);
      expect(verifyPure(signature, txSignBytes(new Uint8Array(32), txidOf(body)), publicKey)).toBe(
        false,
      );
    }
  });
});
