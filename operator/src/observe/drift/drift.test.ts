import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../kube/types.ts";
import { driftOf, hasEditedImage, withoutCommand } from "./drift.ts";

const intent = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: {
    name: "demo-val-0",
    namespace: "chain",
    labels: { "timecoin.dev/network": "demo" },
    ownerReferences: [
      { apiVersion: "timecoin.dev/v1alpha1", kind: "TimeCoinNetwork", name: "demo", uid: "u-1" },
    ],
  },
  spec: {
    replicas: 1,
    selector: { matchLabels: { a: "b" } },
    template: {
      spec: {
        tolerations: [],
        containers: [
          {
            name: "timed",
            image: "timed:1",
            args: ["run"],
            ports: [{ name: "p2p", containerPort: 24100 }],
            resources: { limits: { cpu: "1000m" } },
          },
        ],
      },
    },
  },
};

/** As API server 1.34 writes it after the apply of `intent`. */
const container = {
  ".": {},
  "f:args": {},
  "f:image": {},
  "f:name": {},
  "f:ports": {
    'k:{"containerPort":24100,"protocol":"TCP"}': { ".": {}, "f:containerPort": {}, "f:name": {} },
  },
  "f:resources": { "f:limits": { "f:cpu": {} } },
};

const owned = (changes: { replicas?: boolean; container?: object } = {}) => ({
  "f:metadata": {
    "f:labels": { "f:timecoin.dev/network": {} },
    "f:ownerReferences": { 'k:{"uid":"u-1"}': {} },
  },
  "f:spec": {
    ...(changes.replicas === false ? {} : { "f:replicas": {} }),
    "f:selector": {},
    "f:template": {
      "f:spec": {
        "f:containers": { 'k:{"name":"timed"}': changes.container ?? container },
      },
    },
  },
});

const entry = (manager: string, operation: string, fieldsV1: object, more: object = {}) => ({
  manager,
  operation,
  apiVersion: "apps/v1",
  fieldsType: "FieldsV1",
  time: "2026-12-01T10:00:00Z",
  fieldsV1,
  ...more,
});

const live = (...managedFields: object[]): KubeObject => ({
  ...intent,
  metadata: { ...intent.metadata, managedFields },
});

const { "f:image": _, ...withoutImage } = container;

describe("drift", () => {
  it("is none if we have all that we applied, whatever others added", () => {
    const ours = entry("timecoin-operator", "Apply", owned());
    expect(driftOf(intent, live(ours))).toEqual([]);
    const sidecar = {
      "f:spec": {
        "f:template": {
          "f:spec": { "f:containers": { 'k:{"name":"mesh"}': { ".": {}, "f:image": {} } } },
        },
      },
    };
    expect(driftOf(intent, live(ours, entry("mesh", "Update", sidecar)))).toEqual([]);
  });

  it("names the field that was taken, and by whom", () => {
    const image = {
      "f:spec": {
        "f:template": {
          "f:spec": { "f:containers": { 'k:{"name":"timed"}': { "f:image": {} } } },
        },
      },
    };
    const ours = entry("timecoin-operator", "Apply", owned({ container: withoutImage }));
    expect(driftOf(intent, live(ours, entry("kubectl-edit", "Update", image)))).toEqual([
      { field: "spec.template.spec.containers[timed].image", manager: "kubectl-edit" },
    ]);
  });

  it("is a command that someone adds to the node, and its removal keeps a sidecar", () => {
    const containers = { 'k:{"name":"timed"}': { "f:command": {} } };
    const added = { "f:spec": { "f:template": { "f:spec": { "f:containers": containers } } } };
    const ours = entry("timecoin-operator", "Apply", owned());
    const sidecar = { name: "mesh", command: ["proxy"] };
    const specOf = (node: object) => ({ template: { spec: { containers: [node, sidecar] } } });
    const spec = specOf({ name: "timed", command: ["sleep"] });
    const edited = { ...live(ours, entry("kubectl-patch", "Update", added)), spec };
    expect(driftOf(intent, edited)).toEqual([
      { field: "spec.template.spec.containers[timed].command", manager: "kubectl-patch" },
    ]);
    expect(withoutCommand(edited)?.["spec"]).toEqual(specOf({ name: "timed" }));
    // What a webhook adds has no manager, and would be back at once.
    expect(withoutCommand({ ...live(ours), spec })).toBeUndefined();
  });

  it("is seen in a subresource, too", () => {
    const ours = entry("timecoin-operator", "Apply", owned({ replicas: false }));
    const scaled = entry(
      "kubectl",
      "Update",
      { "f:spec": { "f:replicas": {} } },
      {
        subresource: "scale",
      },
    );
    expect(driftOf(intent, live(ours, scaled))).toEqual([
      { field: "spec.replicas", manager: "kubectl" },
    ]);
  });

  it("has nobody's name if a field was removed, and no field if all is someone else's", () => {
    const ours = entry("timecoin-operator", "Apply", owned({ container: { ".": {} } }));
    const fields = driftOf(intent, live(ours)).map(({ field }) => field);
    expect(fields).toContain("spec.template.spec.containers[timed].image");
    expect(driftOf(intent, live(ours))[0]?.manager).toBeUndefined();
    const restored = live(entry("backup", "Update", owned()));
    expect(driftOf(intent, restored)).toEqual([{ field: "", manager: "backup" }]);
  });
});

it("finds an image that was set on a sidecar of the template, but not on an injected one", () => {
  const containers = [{ name: "timed" }, { name: "agent" }];
  const head = { apiVersion: "v1", kind: "Pod", metadata: {} };
  const statefulSet = { ...head, spec: { template: { spec: { containers } } } };
  const isEdited = (name: string, owned: object) => {
    const fieldsV1 = { "f:spec": { "f:containers": { [`k:{"name":"${name}"}`]: owned } } };
    return hasEditedImage({ ...head, metadata: { managedFields: [{ fieldsV1 }] } }, statefulSet);
  };
  expect(isEdited("agent", { "f:image": {} })).toBe(true);
  expect(isEdited("agent", { "f:image": {}, "f:name": {} })).toBe(false);
  expect(isEdited("proxy", { "f:image": {} })).toBe(false);
});
