// Files that were pasted from a web page or a chat, whose spaces have become no-break spaces.

import { readFileSync } from "node:fs";
import { jsonOf } from "@timecoin/protocol/consortium/party-entry";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { formatGenesis, parseGenesis } from "@timecoin/protocol/genesis";
import { formatKeyReference, loadValidatorKey } from "@timecoin/runtime/signer/key-reference";
import { expect, it } from "vitest";
import { FakeNode, RICH } from "../../test/fake-node.ts";
import { yamlLayer } from "../config/yaml-layer.ts";

const indented = (json: string): string => JSON.stringify(JSON.parse(json), undefined, 2);
const pasted = (text: string): string => text.replaceAll(" ", "\u00a0");

const readKey = (text: string) => loadValidatorKey(text, "key.json");
function readConfig(text: string) {
  const layer = yamlLayer(text, "node.yaml", "/");
  return layer.ok ? { ...layer, value: layer.value.values } : layer;
}

it.each<readonly [string, string, (text: string) => unknown]>([
  ["a configuration", readFileSync("docs/examples/node.yaml", "utf8"), readConfig],
  ["a genesis", indented(formatGenesis(new FakeNode().genesis)), parseGenesis],
  ["a key", indented(formatSeed(RICH.seed)), readKey],
  [
    "a key reference",
    indented(formatKeyReference(RICH.publicKey, `${"a".repeat(40)}@h:1`)),
    readKey,
  ],
])("reads %s", (_, text, read) => {
  expect(read(text)).toMatchObject({ ok: true });
  expect(read(pasted(text))).toEqual(read(text));
});

it("changes no string of a JSON file", () => {
  const value = { 'a"\u00a0': ["\\", "\u00a0\u200b"] };
  const text = `\u200b${pasted(JSON.stringify(value, undefined, 2))}`;
  expect(jsonOf(text, "PARTY_INVALID")).toEqual({ ok: true, value });
});
