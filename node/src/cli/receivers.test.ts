import { encodeAddress } from "@timecoin/protocol/crypto/address";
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
])("reads %j", (text) => {
  expect(parseReceivers(text)).toEqual([
    { to: A, amount: 150_000_000n },
    { to: B, amount: 120_000_000_000n },
  ]);
});

it.each([
  [`${A},1\n${B},1,200`, "line 2: it has a cell too many"],
  [`address,amount,\n${B},1,200`, "line 2: it has a cell too many"],
  [`${A},"1,200"`, "ambiguous: write 1200 or 1.2000"],
  [`${A};1.200`, "ambiguous"],
  [`${A},1.2E+3`, "not a decimal amount"],
  [`${A},1\n#N/A,2`, "line 2: the address"],
  [`${A},"1,200,000"`, "not a decimal amount"],
  [`${A},-1`, "not a decimal amount"],
  [`${A}\n`, "not a decimal amount"],
  [`${A.slice(1)},1\n${B},2`, "line 1: the address"],
  [`${A},1\nTotal,1`, 'line 2: the address "Total"'],
  [`address,amount (satoshi)\n${A},1`, "line 1"],
  [`${A},1\naddress,amount\n${B},2`, "line 1: it has an address"],
  [`${A},1\n`.repeat(512), "line 512: a payment has at most 511"],
  [",".repeat(100_000), "line 1: it has more than 1000 cells"],
  [`address,amount,note\n${A},1,"open\n${B},2,shut"\n`, "line 2: a quoted cell"],
])("refuses case %#", (text, reason) => {
  expect(() => parseReceivers(text)).toThrow(reason);
});
