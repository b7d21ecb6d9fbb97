import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { CHART_VALUES } from "./chart-values.ts";

const charts = new URL("../../charts/", import.meta.url);

describe.each(Object.entries(CHART_VALUES))("the values of %s", (chart, schema) => {
  const values: unknown = parse(readFileSync(new URL(`${chart}/values.yaml`, charts), "utf8"));

  it("match the schema", () => {
    expect(schema.strict().safeParse(values).error).toBeUndefined();
  });

  it("are all used by a template", () => {
    const folder = new URL(`${chart}/templates/`, charts);
    const templates = readdirSync(folder).map((file) =>
      readFileSync(new URL(file, folder), "utf8"),
    );
    const text = templates.join("\n");
    const unused = Object.keys(schema.shape).filter((name) => !text.includes(`.Values.${name}`));
    expect(unused).toEqual(["global"]);
  });
});
