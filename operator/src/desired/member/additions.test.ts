import { describe, expect, it } from "vitest";
import { genesisOf, healthyFacts } from "../../../test/facts-fixture.ts";
import type { Additions } from "../../api/additions-spec.ts";
import type { NetworkSpecInput } from "../../api/network-spec.ts";
import { workloadOf } from "../desired.ts";
import { memberJobPod, taskOwner } from "../task/one-shot-pod.ts";
import { checkPod } from "../upgrade/check-pod.ts";
import { podPartsOf } from "./additions.ts";

/** The objects of the last member: a full node, if the spec has one. */
function built(spec: Partial<NetworkSpecInput>) {
  const { network, members } = healthyFacts({ spec });
  const { member, identity } = members.at(-1) ?? {};
  if (member === undefined || identity?.state !== "Present") throw new Error("no member");
  const context = { network, operator: { namespace: "o", clusterDomain: "cluster.local" } };
  const input = { member, identity: identity.identity, genesis: genesisOf(4), restarts: {} };
  return {
    workload: workloadOf(context, input),
    fault: podPartsOf(network.spec, member).fault,
    others: [
      checkPod(context, { member, worker: "" }, ""),
      memberJobPod(context, member, {
        name: "job",
        owner: taskOwner({ name: "task", uid: "1" }),
        worksFor: "1",
        args: [],
      }),
    ],
  };
}

const PLAIN = built({});
const SCRATCH = { name: "scratch", emptyDir: {} };
const sidecar = (fields: object = {}): Additions => ({
  sidecars: [{ name: "agent", image: "agent:1", ...fields }],
});
const mountedAt = (mountPath: string): Additions => ({
  volumes: [SCRATCH],
  volumeMounts: [{ name: "scratch", mountPath }],
});
const volume = (source: object): Additions => ({ volumes: [{ name: "extra", ...source }] });
const variable = (name: string): Additions => ({ env: [{ name, value: "1" }] });

it("empty additions leave no trace in a workload", () => {
  const lists = { env: [], envFrom: [], volumes: [], volumeMounts: [], sidecars: [] };
  const template = { ...lists, initContainers: [], settings: { rpc: {} }, serviceAccountName: "" };
  expect(built({ template }).workload).toEqual(PLAIN.workload);
});

it("a group's section replaces the network's, and an empty one removes it", () => {
  const fullNodes = (template: Additions) => [{ name: "rpc", replicas: 1, template }];
  const template = { ...sidecar(), serviceAccountName: "own" };
  const without = built({
    template,
    fullNodes: fullNodes({ sidecars: [], serviceAccountName: "" }),
  });
  expect(without.workload).toEqual(built({ fullNodes: fullNodes({}) }).workload);
  expect(built({ template, fullNodes: fullNodes(variable("PATH")) }).fault).toMatch(
    /^spec\.fullNodes\[0\]\.template\.env\[0\]: /,
  );
});

describe("an allowed part", () => {
  it.each<Additions>([
    variable("TZ"),
    variable("NODE_EXTRA_CA_CERTS"),
    variable("PATHS"),
    { envFrom: [{ prefix: "APP_", configMapRef: { name: "app" } }] },
    mountedAt("/etc/timecoin-extra"),
    mountedAt("/tmp/"),
    volume({ secret: { secretName: "api-keys" } }),
    sidecar({
      env: [{ name: "NODE_OPTIONS", value: "" }],
      envFrom: [{ secretRef: { name: "a" } }],
    }),
    { initContainers: [{ name: "proxy", image: "proxy:1", restartPolicy: "Always" }] },
    { serviceAccountName: "own" },
  ])("%j replaces the member's pod, and reaches no other pod", (template) => {
    const { workload, fault, others } = built({ template });
    expect(fault).toBeUndefined();
    expect(workload.templateHash).not.toBe(PLAIN.workload.templateHash);
    expect(others).toEqual(PLAIN.others);
  });
});

describe("a refused part", () => {
  it.each<[Additions, string]>([
    [variable("TIMECOIN_MEMPOOL_MAX_TXS"), "mempool.maxTxs, which belongs in template.settings"],
    [variable("TIMECOIN_LOG_LEVEL"), "which is set by spec.logLevel"],
    [variable("TIMECOIN_KEYS_SIGN_ABOVE_HEIGHT"), "sign twice"],
    [variable("TIMECOIN_CONFIG"), "use template.settings"],
    [variable("NODE_OPTIONS"), "template.resources.limits.memory"],
    [variable("NODE_PATH"), "load code"],
    [variable("LD_PRELOAD"), "which code the node runs"],
    [{ env: [{ name: "A", value: 1 }] }, "env[0].value: must be a string: quote it"],
    [{ envFrom: [{ configMapRef: { name: "app" } }] }, "envFrom[0]: could set TIMECOIN_*"],
    [{ envFrom: [{ prefix: "TIME", configMapRef: { name: "app" } }] }, "could set TIMECOIN_*"],
    [{ envFrom: [{ prefix: "LD_X", configMapRef: { name: "app" } }] }, "could set LD_*"],
    [mountedAt("/var/lib/timecoin/sign-state"), "overlaps /var/lib/timecoin"],
    [mountedAt("/var/lib/"), "overlaps /var/lib/timecoin"],
    [mountedAt("/etc/timecoin/keys"), "overlaps /etc/timecoin"],
    [mountedAt("/"), "overlaps"],
    [mountedAt("/app/dist"), "overlaps /app"],
    [mountedAt("/mnt/../etc/timecoin"), "must be an absolute path"],
    [mountedAt("//etc/timecoin"), "must be an absolute path"],
    [mountedAt("etc/timecoin"), "must be an absolute path"],
    [{ volumeMounts: [{ name: "data", mountPath: "/mnt" }] }, "has the node's keys or data"],
    [sidecar({ volumeMounts: [{ name: "etc", mountPath: "/mnt" }] }), "has the node's keys"],
    [sidecar({ volumeMounts: [{ name: "logs", mountPath: "/mnt" }] }), "has no volume logs"],
    [{ volumes: [{ ...SCRATCH, name: "data" }] }, "is a volume of the node"],
    [volume({ hostPath: { path: "/" } }), "volumes[0].hostPath: is unknown, or not allowed"],
    [volume({ secret: { secretName: "demo-val-0-keys" } }), "named like the keys"],
    [volume({ projected: { sources: [{ secret: { name: "b-val-1-keys-2" } }] } }), "like the keys"],
    [volume({ persistentVolumeClaim: { claimName: "demo-val-0-data" } }), "like the data"],
    [volume({ persistentVolumeClaim: { claimName: "demo-val-0-transfer" } }), "like the data"],
    [sidecar({ envFrom: [{ secretRef: { name: "demo-treasury" } }] }), "like the keys"],
    [
      { env: [{ name: "A", valueFrom: { secretKeyRef: { name: "demo-chaos", key: "token" } } }] },
      "like the keys",
    ],
    [sidecar({ name: "timed" }), "already has a container timed"],
    [{ ...sidecar(), initContainers: sidecar().sidecars }, "already has a container agent"],
    [sidecar({ image: undefined }), "sidecars[0].image"],
    [sidecar({ comand: ["a"] }), "sidecars[0].comand: is unknown"],
    [sidecar({ env: [{ name: "A" }, { name: "A" }] }), "env[1]: repeats A"],
    [sidecar({ ports: [{ name: "rpc", containerPort: 80 }] }), "rpc is a port of the node"],
    [sidecar({ ports: [{ containerPort: 24_103 }] }), "24103 is a port of the node"],
    [sidecar({ ports: [{ containerPort: 80, hostPort: 80 }] }), "hostPort"],
    [sidecar({ securityContext: { privileged: true } }), "Pod Security Standard"],
    [sidecar({ securityContext: { runAsUser: 0 } }), "Pod Security Standard"],
    [sidecar({ securityContext: { capabilities: { add: ["SYS_PTRACE"] } } }), "Pod Security"],
  ])("%j is named, and is in no manifest", (template, text) => {
    const { workload, fault } = built({ template });
    expect(fault).toContain(text);
    expect(workload).toEqual(PLAIN.workload);
  });

  it("is the treasury under the name that the spec gives it", () => {
    const validators = { replicas: 4, membership: { treasurySecretRef: { name: "bank" } } };
    const template = volume({ secret: { secretName: "bank" } });
    expect(built({ validators, template }).fault).toContain("Secret bank holds keys");
  });
});
