// The first versions of the files that parties exchange (fixtures/README.md). Parties may run different releases.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { admissionSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { admissionKeyOf } from "@timecoin/protocol/consortium/acceptance";
import { parseFounding } from "@timecoin/protocol/consortium/founding";
import { nodesOf, parsePartyEntry } from "@timecoin/protocol/consortium/party-entry";
import { verifyPure } from "@timecoin/protocol/crypto/pure-keys";
import { genesisHashOf } from "@timecoin/protocol/genesis";
import { orThrow } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { readInvitation } from "./invitation.ts";

const GENESIS_HASH = "ac5a1b09ea2faeac22a8acf3a775040702bf2eca99d7de421b7e045dfc998b45";

const pathOf = (name: string) => join(import.meta.dirname, "../../../../fixtures", name);
const textOf = (name: string) => readFileSync(pathOf(name), "utf8");
const entry = () => orThrow(parsePartyEntry(textOf("party-1.json")));
const founding = () => orThrow(parseFounding(textOf("founding-1.json")));

it("reads an entry of version 1, and adds nothing that would change a nonce", () => {
  expect(entry()).toEqual(JSON.parse(textOf("party-1.json")));
});

it("reads a founding of version 1, with the same genesis hash", () => {
  const { parties, genesis } = founding();
  expect(parties.map(({ party }) => party)).toEqual(["east", "north", "south", "west"]);
  expect(toHex(genesisHashOf(genesis))).toBe(GENESIS_HASH);
});

it("reads an invitation of version 1, whose admission is still valid", () => {
  const { genesis, parties, trustedBlock, admissions } = readInvitation(
    pathOf("invitation-1.json"),
  );
  expect(toHex(genesisHashOf(genesis))).toBe(GENESIS_HASH);
  expect(trustedBlock).toBe(`1200:${"ab".repeat(32)}`);
  expect(parties).toEqual(
    founding().parties.map((each) => ({ name: each.party, nodes: nodesOf(each) })),
  );
  const { name, publicKey, nodeKey } = entry().validators[0] ?? expect.unreachable();
  expect(admissions).toMatchObject([{ name, publicKey }]);
  const keys = { publicKey: fromHex(publicKey, 32), nodeKey: fromHex(nodeKey, 32) };
  const signed = admissionSignBytes(genesisHashOf(genesis), keys);
  const signature = fromHex(admissions[0]?.signature ?? "", 64);
  expect(verifyPure(signature, signed, fromHex(admissionKeyOf(founding()), 32))).toBe(true);
});
