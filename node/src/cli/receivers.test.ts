import { formatTime } from "@timecoin/protocol/codec/amount";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseReceivers } from "./receivers.ts";

const A = encodeAddress(new Uint8Array(20).fill(1), "testnet");
const B = encodeAddress(new Uint8Array(20).fill(2), "testnet");

it.each([
  `${A},1.5\n${B},1200`,
  ` ${A} , 1.50 ,\r\n,,\r\n\r\n"${B}","1200"\r\n`,
  `# March\r${A}  1.5\r${B} 1200\r`,
  `${A},1.5\n${B},"1,200.00"`,
  `${A};1,5\n${B};1.200,0`,
  `sep=;\nAddress;Amount\n${A};1,5\n${B};1200\n`,
  `Payroll, March\n\nName\tAmount (TIME)\tRecipient\nAl\t1.5\t${A}\n#2\t1200\t${B}\n`,
  `address,amount,note\n${A},"1,5","two\nlines; a ""quote"", too"\n${B},1200,\n`,
  `Wallet address,Amount\n${A},1.500\n${B},"1,200.00 TIME"`,
  `Adresse;Betrag\n${A};1,500\n${B};1\u202f200,00`,
  `Empf\ufffdnger;Wallet-Adresse;Betrag in TIME\nAl;${A};1,50\nBo;${B};1'200`,
  `Recipient,Address,Quantity,Amount\nAl,${A},7,1.5E+00\nBo,${B},8,1.200E+03`,
  `wallet_address\tvalue\n${A}\t1.5000000000\n${B}\t1200`,
  `1 TIME = 2 EUR\nAddress;Amount;Currency Code;Unit price\n${A};1,5;TIME;2\n${B};1200;;2`,
  `address,amount,note\n${A},1.5,500\n${B},1200,17`,
  `${A}, "1,5"\n${B},  "1,200.00" `,
  `"March" payroll\nname\taddress\tamount\n"Al" Smith\t${A}\t1.5\n"Bo\t${B}\t1200`,
  `# was ${B}\nAmount;Address\n1,5;${A}\n1200;${B}`,
  `address;amount;note\n${A};1,5;rent, March, April\n${B};1200;gas, power, water`,
  `"${A}"  "1,5"\n"${B}"  1200`,
])("reads %j", (text) => {
  expect(parseReceivers(text).receivers).toEqual([
    { to: A, amount: 150_000_000n },
    { to: B, amount: 120_000_000_000n },
  ]);
});

it.each([
  [`${A}\t1.500\n${B}\t1.234,50`, ["1500", "1234.5"]],
  [`${A}\t1,500\n${B}\t1,200,000`, ["1500", "1200000"]],
  [`${A}\t1,500\n${B}\t12,34,567.5`, ["1500", "1234567.5"]],
  [`${A},1.125\n${B},0.125`, ["1.125", "0.125"]],
  [`${A};1E-05\n${B};2,50E-07`, ["0.00001", "0.00000025"]],
  [`address,amount,note\n${A},1,"500"\n${B},"2",500`, ["1", "2"]],
  [`address,amount,Invoice no.\n${A},1,4711\n${B},2,17`, ["1", "2"]],
])("reads the amounts of %j", (text, amounts) => {
  expect(parseReceivers(text).receivers.map(({ amount }) => formatTime(amount))).toEqual(amounts);
});

it.each([
  [`${A},2\n${B},1.500`, 'line 2: the amount "1.500" is ambiguous: write 1500 or 1.5000'],
  [`${A}\t1.500\n${B}\t2,5`, "line 1: the amount"],
  [`${A};1.500\n${B};2.5`, "line 1: the amount"],
  [`${A}\t2.5\n${A}\t1.234,50\n${B}\t1.500`, "line 3: the amount"],
  [`address\tamount\tEUR\n${A}\t2.5\t1.234,50\n${B}\t1.500\t1`, "line 3: the amount"],
  [`address,amount,note\n${A},1,500\n${B},20.5,rent`, 'line 2: "1,500" could be one amount'],
  [`address,amount,id\n${A},1,234.50`, 'line 2: "1,234.50" could be one amount'],
  [`address,amount,note\n${A},1,5`, 'line 2: "1,5" could be one amount'],
  [`address amount note\n${A} 1 500`, 'line 2: "1 500" could be one amount'],
  [`Wallet address Amount (TIME) note\n${A} 20 17`, 'line 2: the amount could be "20"'],
  [`address,amount,note\n${A},1.5,"a\nb"\n${B}, 1, 500`, 'line 4: "1,500" could be one amount'],
  [`address;amount\n**${A}**;1`, 'line 2: the address "**TIME'],
  [`Adresse;Menge;Betrag\n${A};1;2`, 'line 1: the amount could be in "Menge" or "Betrag"'],
  [`address,tokens,value\n${A},1,2`, "line 1"],
  [`${A},1.23457E-05`, "at most 8 digits"],
  [`${A},1\n${B},1,200`, "line 2: it has a cell too many"],
  [`address,amount,\n${B},1,200`, "line 2: it has a cell too many"],
  [`${A},"1,200"`, "ambiguous: write 1200 or 1,2000"],
  [`${A};1.200`, "ambiguous"],
  [`${A},1.2E+3`, "may have been rounded"],
  [`${A},1\n#N/A,2`, "line 2: the address"],
  [`${A},"1,200,00"`, "not a decimal amount"],
  [`${A},-1`, "not a decimal amount"],
  [`${A}\n`, "not a decimal amount"],
  [`${A.slice(1)},1\n${B},2`, "line 1: the address"],
  [`name,address,amount\nAl,${A},1\nTotal,,1`, "line 3: it has no address"],
  [`${A},1\nTotal,1`, 'line 2: the address "Total"'],
  [`address,amount (satoshi)\n${A},1`, 'line 1: the header "address", "amount (satoshi)" has no'],
  [`${A},1\naddress,amount\n${B},2`, "line 1: it has an address"],
  [`${A},1\n`.repeat(512), "line 512: a payment has at most 511"],
  [A + ",".repeat(100_000), "line 1: it has more than 1000 cells"],
  [`address,amount,note\n${A},1,"open\n${B},2,shut"\n`, "line 2: a quoted cell"],
  [
    `address,amount,currency\n${A},1,time\n${B},5000,EUR`,
    'line 3: the column "currency" has "EUR"',
  ],
  [`address,amount,Currency Code\n${A},20,ZAR`, 'line 2: the column "Currency Code" has "ZAR"'],
  [`address,amount,asset,payoutUnit\n${A},20,TIME,mTIME`, 'the column "payoutUnit" has "mTIME"'],
  [`address,amount,unit\n${A},15000,satoshi`, 'line 2: the column "unit" has "satoshi"'],
  [`address,amount,paid in\n${A},20,€`, 'line 2: the column "paid in" has "€"'],
  [`Payouts in EUR\naddress,amount\n${A},20`, 'line 1: the title names "EUR"'],
  [`# amounts in EUR\n${A},20`, 'line 1: the title names "EUR"'],
  [`March\nAddress;Amount (EUR)\n${A};20`, 'line 2: the header "Address", "Amount (EUR)" has no'],
  [" ".repeat(7 * 1024 * 1024), "it has more than 1048576 characters"],
  [`${A};1\ufffd234,5`, "Save the file as UTF-8"],
])("refuses case %#", (text, reason) => {
  expect(() => parseReceivers(text)).toThrow(reason);
});

const LOCALES =
  "en-US en-IN en-ZA de-DE de-AT de-CH fr-FR fr-CH es-ES es-MX it-IT pt-BR pt-PT nl-NL pl-PL sv-SE tr-TR id-ID ja-JP".split(
    " ",
  );

/** Most have few digits, as those are the ones that look alike. */
const AMOUNT = fc
  .tuple(fc.integer({ min: 1, max: 9_999 }), fc.constantFrom(0, 3, 5, 5, 6, 7, 8, 8, 8, 9, 11))
  .map(([digits, zeros]) => BigInt(digits) * 10n ** BigInt(zeros));

const FILE = fc.record({
  locale: fc.constantFrom(...LOCALES),
  useGrouping: fc.boolean(),
  minimumFractionDigits: fc.constantFrom(0, 0, 0, 2, 3, 8),
  delimiter: fc.constantFrom(",", ",", ";", "\t", " "),
  /** A person who types the file quotes nothing, and leaves out empty cells at the end of a line. */
  isTyped: fc.boolean(),
  header: fc.constantFrom([], ["address", "amount"], ["address", "amount", "note", "more"]),
  rows: fc.array(fc.tuple(AMOUNT, fc.constantFrom("", "", "rent", "17", "500")), {
    minLength: 1,
    maxLength: 4,
  }),
});

it("reads a file of any locale right, or names the line that it refuses", async () => {
  const formats = new Map<string, Intl.NumberFormat>();
  let read = 0;
  const files = await fc.sample(FILE, { seed: 17, numRuns: 3_000 });
  for (const { locale, delimiter, isTyped, header, rows, ...style } of files) {
    const key = JSON.stringify([locale, style]);
    const format =
      formats.get(key) ?? new Intl.NumberFormat(locale, { ...style, maximumFractionDigits: 8 });
    formats.set(key, format);
    const lines = rows.map(([amount, note]) => {
      const number = format.format(formatTime(amount) as `${number}`);
      const cell = isTyped
        ? number.replace(/\s/g, " ")
        : number.replace(new RegExp(`.*${delimiter}.*`), '"$&"');
      return [A, cell, ...(header.length > 2 && (note !== "" || !isTyped) ? [note] : [])];
    });
    const text = [header, ...lines].map((cells) => cells.join(delimiter)).join("\n");
    let amounts: readonly bigint[];
    try {
      amounts = parseReceivers(text).receivers.map(({ amount }) => amount);
    } catch (error) {
      expect(String(error), text).toMatch(/line \d: .*[Ww]rite /);
      continue;
    }
    expect(amounts, text).toEqual(rows.map(([amount]) => amount));
    read++;
  }
  expect(read).toBeGreaterThan(0.6 * files.length);
});
