import { readFileSync } from "node:fs";
import { afterEach, beforeEach, expect, it } from "vitest";
import { parse } from "yaml";
import { FakeApiServer } from "../../test/fake-apiserver/server.ts";
import { clientOf } from "../../test/kube-harness.ts";
import { leaseRights, missingRights, RIGHTS } from "./rights.ts";

interface Rule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
}

const template = new URL("../../../charts/timecoin-operator/templates/_names.tpl", import.meta.url);

/** "group/resource verb" of every permission that the chart grants in the watched namespaces. */
function granted(): string[] {
  const text = readFileSync(template, "utf8");
  const block = /define "timecoin-operator\.rules" -}}\n([\s\S]*?)\n{{- end }}/.exec(text)?.[1];
  return (parse(block ?? "") as Rule[]).flatMap(({ apiGroups, resources, verbs }) =>
    apiGroups.flatMap((group) =>
      resources.flatMap((resource) => verbs.map((verb) => `${group}/${resource} ${verb}`)),
    ),
  );
}

let fake: FakeApiServer;

beforeEach(async () => {
  fake = await FakeApiServer.start();
});
afterEach(() => fake.close());

it("are exactly those that the chart grants", () => {
  const needed = RIGHTS.flatMap(({ kind, subresource, verbs }) => {
    const resource = subresource === undefined ? kind.plural : `${kind.plural}/${subresource}`;
    return verbs.map((verb) => `${kind.group}/${resource} ${verb}`);
  });
  expect(needed.toSorted()).toEqual(granted().toSorted());
});

it("are checked one by one, and the missing ones are named", async () => {
  const { signal } = new AbortController();
  expect(await missingRights(clientOf(fake), "chain", signal)).toEqual([]);
  fake.denied.add("create secrets").add("create pods/eviction");
  expect(await missingRights(clientOf(fake), undefined, signal)).toEqual([
    "create secrets",
    "create pods/eviction",
  ]);
});

it("for the election are checked for the Lease by name, in its own namespace", async () => {
  const { signal } = new AbortController();
  const rights = leaseRights({ namespace: "system", name: "lead" });
  fake.denied.add("update leases");
  expect(await missingRights(clientOf(fake), "chain", signal, rights)).toEqual(["update leases"]);
  const named = fake.seen.filter(({ body }) => body.includes('"namespace":"system","name":"lead"'));
  expect(named).toHaveLength(2);
});
