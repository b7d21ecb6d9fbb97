// The generated reference pages list every name, each with a meaning and an anchor of its own.

import { Command } from "commander";
import { describe, expect, it } from "vitest";
import * as z from "zod";
import { cliReference, pluginReference } from "./cli-reference.ts";
import { commandSections } from "./command-sections.ts";
import { conditionsReference } from "./conditions-reference.ts";
import { configReference } from "./config-reference.ts";
import { crdReference } from "./crd-reference.ts";
import { errorsReference } from "./errors-reference.ts";
import { fieldEntries } from "./field-entries.ts";
import { schemaField } from "./json-schema.ts";
import { entryList } from "./markdown.ts";
import { metricsReference, statusReference } from "./ops-reference.ts";
import { rpcReference } from "./rpc-reference.ts";

describe.each([
  cliReference,
  conditionsReference,
  configReference,
  crdReference,
  errorsReference,
  metricsReference,
  pluginReference,
  rpcReference,
  statusReference,
])("%o", (render) => {
  const page = render();
  const entries = [...page.matchAll(/^- <a id="(.+?)"><\/a>(.*)/gm)];

  it("gives each entry its own anchor", () => {
    const headings = [...page.matchAll(/^#+ (.*)/gm)].map(([, text = ""]) =>
      text
        .toLowerCase()
        .replaceAll(/[^\w -]/g, "")
        .replaceAll(" ", "-"),
    );
    const named = [...page.matchAll(/<a id="(.+?)">/g)].map(([, anchor]) => anchor);
    const anchors = [...named, ...new Set(headings)];
    expect(entries.length).toBeGreaterThan(50);
    expect(anchors.filter((anchor, i) => anchors.indexOf(anchor) !== i)).toEqual([]);
  });

  it("gives each entry a meaning", () => {
    // The summary of a method says what its result is.
    const bare = entries.filter(([, , text = ""]) => !/<br>|^\*\*`result`/.test(text));
    expect(bare.map(([, anchor]) => anchor)).toEqual([]);
  });
});

describe("fields", () => {
  const four = { a: z.int(), b: z.int(), c: z.int(), d: z.int() };

  function listed(schema: z.ZodType): string[] {
    const fields = schemaField("", schema, "output").subfields;
    const [entries = []] = fieldEntries([{ owner: "", anchorPrefix: "x", fields }]);
    return entries.map(({ name, lines, note = "" }) => `${name} ${lines.join("")}${note}`.trim());
  }

  const named = (parent: string, ...names: string[]): string =>
    names.map((name) => `<a id="x-${parent}-${name}"></a>\`${name}\``).join(", ");

  it("are listed once if several objects share them, and the rest stays", () => {
    const schema = z.object({
      deep: z.object({ same: z.object(four) }),
      first: z.object({ ...four, e: z.int() }),
      copy: z.array(z.object({ ...four, e: z.int() })),
      other: z.array(z.object({ ...four, e: z.string() })),
    });
    expect(listed(schema)).toEqual([
      "deep",
      `deep.same It has ${named("deep-same", "a", "b", "c", "d")} as in [\`first\`](#x-first).`,
      "first",
      "first.a",
      "first.b",
      "first.c",
      "first.d",
      "first.e",
      "copy It has the same fields as [`first`](#x-first).",
      `other It has ${named("other", "a", "b", "c", "d")} as in [\`first\`](#x-first), and those below.`,
      "other[].e",
    ]);
  });

  it("of a small object are named with their anchors, if another object has explained them", () => {
    const meaning = "Five words in one meaning.";
    const pair = z.object({ a: z.int().describe(meaning), b: z.int().describe(meaning) });
    expect(listed(z.object({ first: pair, copy: pair }))).toEqual([
      "first",
      `first.a ${meaning}`,
      `first.b ${meaning}`,
      `copy It has ${named("copy", "a", "b")} as in [\`first\`](#x-first).`,
    ]);
  });

  it("link to the first field with the same long meaning", () => {
    const meaning = "A long meaning. ".repeat(10).trim();
    const long = z.int().describe(meaning);
    expect(listed(z.object({ a: long, b: long }))).toEqual([`a ${meaning}`, "b See [`a`](#x-a)."]);
  });

  it("come from every alternative of a union", () => {
    expect(listed(z.union([z.object({ a: z.int() }), z.object({ b: z.int() })]))).toEqual([
      "a",
      "b",
    ]);
  });
});

it("lists an option of three commands once, unless its meaning differs", () => {
  const commands = ["a", "b", "c"].map((name) => new Command(name).option("--wait", "shared"));
  const [shares, differs] = [commands[0] as Command, new Command("d").option("--wait", "own")];
  const { sectionOf, sharedOptions } = commandSections([...commands, differs]);
  expect(sharedOptions).toContain('<a id="option-wait"></a>**`--wait`** <br>shared');
  expect(sectionOf(shares)).toContain("Shared: [`--wait`](#option-wait).");
  expect(sectionOf(differs)).toContain('<a id="d-wait"></a>**`--wait`** <br>own');
});

it("links a group of options only from a command that takes all of them", () => {
  const make = (name: string) => new Command(name).option("--host", "where");
  const whole = ["a", "b", "c"].map((name) => make(name).option("--port", "which"));
  const partial = make("d");
  const groups = { "Address options": ["--host", "--port"] };
  const { sectionOf, sharedOptions } = commandSections([...whole, partial], groups);
  expect(sharedOptions).toContain('### Address options\n\n- <a id="option-host">');
  expect(sectionOf(whole[0] as Command)).toContain("Shared: [Address options](#address-options).");
  expect(sectionOf(partial)).toContain("Shared: [`--host`](#option-host).");
  expect(() => commandSections([partial], groups)).toThrow("Address options");
});

it("links the pages that a program's text names, and keeps its placeholders visible", () => {
  const lines = ["See docs/glossary.md#the-chain for <name> and `<name>`."];
  expect(entryList([{ anchor: "a", name: "A", lines }])).toContain(
    "See [docs/glossary.md#the-chain](../glossary.md#the-chain) for \\<name> and `<name>`.",
  );
});
