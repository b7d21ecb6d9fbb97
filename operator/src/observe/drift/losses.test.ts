import { expect, it } from "vitest";
import type { KubeObject } from "../../kube/types.ts";
import { type Reflectors, WATCHED } from "../stores.ts";
import { Losses } from "./losses.ts";

type Listener = (change: { type: "deleted"; object: unknown }) => void;

it.each([
  ["own", true],
  ["other", false],
])("takes a deleted object of namespace %s for a lost child: %s", (namespace, isLost) => {
  const listeners = new Map<string, Listener>();
  const reflectors = Object.fromEntries(
    WATCHED.map((kind) => [
      kind,
      { onChange: (listener: Listener) => listeners.set(kind, listener) },
    ]),
  );
  const losses = new Losses(reflectors as unknown as Reflectors);
  const metadata = { name: "demo", namespace, ownerReferences: [{ uid: "network" }] };
  listeners.get("Service")?.({ type: "deleted", object: { metadata } });
  const network = { metadata: { namespace: "own", uid: "network" } } as KubeObject;
  expect(losses.wasLost(network, "Service", "demo")).toBe(isLost);
});
