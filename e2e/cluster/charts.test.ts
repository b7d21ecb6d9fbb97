// The charts as their users meet them: they lint, the network chart renders what the API server takes,
// users get their rights, and the operator lacks those that would be dangerous.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readSection } from "@timecoin/protocol/test/manual";
import { describe, expect, it, onTestFinished } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { blocksOf, runCommands } from "../../tools/network/guides.ts";
import { KubeAccess, type KubeJson } from "../../tools/network/kube-access.ts";
import { OPERATOR_NAMESPACE } from "../../tools/network/operator-release.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { run } from "../../tools/programs/run-command.ts";
import { writeInstallFiles } from "../../tools/release/charts.ts";
import { chartRules, plainRules, rulesOf } from "../harness/monitoring/shipped.ts";
import { useCluster } from "./setup.ts";

const NAMESPACE = "charts";

interface Role {
  readonly kind: string;
  readonly rules: readonly Readonly<
    Record<"apiGroups" | "resources" | "verbs", readonly string[]>
  >[];
}

/** Values for --set-json, each under its own name. */
const setJson = (values: object): string =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(",");

describe("the charts", () => {
  const fixture = useCluster(NAMESPACE);
  const helm = async (...args: string[]): Promise<string> =>
    (await run(fixture().kube.cluster.helmPath, args, { timeoutMs: 60_000 })).stdout;
  const template = async (chart: string, ...args: string[]): Promise<string> =>
    await helm(
      "template",
      "rendered",
      fromRoot("charts", chart),
      "--namespace",
      NAMESPACE,
      ...args,
    );

  it.each(["timecoin-crds", "timecoin-operator", "timecoin-network"])("%s lints", async (chart) => {
    const output = await helm("lint", "--strict", fromRoot("charts", chart));
    expect(output).toContain("0 chart(s) failed");
  });

  it("timecoin-network renders a network that the API server takes", async () => {
    const { kube, product } = fixture();
    const image = `spec.image.repository=${product.repository},spec.image.tag=${product.tag}`;
    const rendered = await template("timecoin-network", "--set-string", image);
    const { stdout } = await kube.run(
      ["apply", "--server-side", "--validate=strict", "--dry-run=server", "-f", "-"],
      { input: rendered },
    );
    expect(stdout).toContain("timecoinnetwork.timecoin.dev/");
  });

  it("timecoin-operator may read Secrets in one namespace, unless it is set to serve all", async () => {
    const clusterWide = async (...args: string[]): Promise<readonly string[]> => {
      const objects = parseAllDocuments(await template("timecoin-operator", ...args));
      const roles = objects.map((object) => object.toJS() as Role | null);
      return roles
        .filter((role) => role?.kind === "ClusterRole")
        .flatMap((role) => role?.rules.flatMap(({ resources }) => resources) ?? []);
    };
    expect(await clusterWide()).toEqual([
      "storageclasses",
      "timecoinkeyreservations",
      "namespaces",
      "persistentvolumes",
      "nodes",
    ]);
    expect(await clusterWide("--set", "watchNamespace=*")).toContain("secrets");
  });

  it("timecoin-operator renders what the API server takes, with all values in use", async () => {
    const { kube } = fixture();
    const values = {
      replicas: 2,
      priorityClassName: "system-cluster-critical",
      affinity: { nodeAffinity: {} },
      tolerations: [{ key: "infra", operator: "Exists" }],
      nodeSelector: { "kubernetes.io/os": "linux" },
      podLabels: { "sidecar.istio.io/inject": "true" },
      podAnnotations: { "linkerd.io/inject": "enabled" },
      runAsUser: 1_000_650_000,
    };
    const rendered = await template("timecoin-operator", "--set-json", setJson(values));
    for (const line of ['istio.io/inject": "true"', "inject: enabled", "runAsUser: 1000650000"])
      expect(rendered).toContain(line);
    expect(rendered).toMatch(/key: infra\n.*\n.*not-ready.*: 30}\n.*unreachable.*: 30}/);
    await kube.run(["apply", "--server-side", "--validate=strict", "--dry-run=server", "-f", "-"], {
      input: rendered,
    });
  });

  const [digest, other] = ["a", "b"].map((digit) => `sha256:${digit.repeat(64)}`);
  it.each([
    [`image.tag=1.2.3,image.digest=${digest}`, `1.2.3@${digest}`, "1.2.3"],
    [`image.tag=1.2.3@${digest}`, `1.2.3@${digest}`, "1.2.3"],
    [`image.tag=1.2.3@${other},image.digest=${digest}`, `1.2.3@${digest}`, "1.2.3"],
    [`image.tag=${"x".repeat(62)}-long`, `${"x".repeat(62)}-long`, "x".repeat(62)],
  ])("timecoin-operator has a valid version label with %s", async (values, image, label) => {
    const rendered = await template("timecoin-operator", "--set-string", values);
    expect(rendered).toContain(`image: "timecoin/operator:${image}"`);
    const labels = rendered.match(/(?<=app.kubernetes.io\/version: ).*/g) ?? [];
    expect([...new Set(labels.map((text) => parse(text)))]).toEqual([label]);
  });

  it("timecoin-operator has monitors where the cluster knows the kind", async () => {
    const kind = "monitoring.coreos.com/v1/PodMonitor";
    const interval = "--set=podMonitor.interval=1m 1.5s";
    const monitors = await template("timecoin-operator", "--api-versions", kind, interval);
    expect(monitors.match(/kind: PodMonitor/g)).toHaveLength(2);
    expect(monitors.match(/interval: 61500ms/g)).toHaveLength(2);
    expect(monitors.match(/honorLabels: true/g)).toHaveLength(1);
    expect(await template("timecoin-operator")).not.toMatch(/kind: (PodMonitor|PrometheusRule)/);
  });

  it("timecoin-operator prefers the labels that Prometheus and Grafana select by to its own", async () => {
    const PART_OF = "app.kubernetes.io/part-of";
    const values = {
      podMonitor: { labels: { [PART_OF]: "kube-prometheus", release: "monitors" } },
      alerts: { labels: { release: "rules" } },
      dashboards: { labels: { [PART_OF]: "grafana" } },
    };
    const kinds = ["PodMonitor", "PrometheusRule"].map(
      (kind) => `--api-versions=monitoring.coreos.com/v1/${kind}`,
    );
    const rendered = await template("timecoin-operator", ...kinds, "--set-json", setJson(values));
    const changed = parseAllDocuments(rendered)
      .map((document) => document.toJS() as KubeJson)
      .map(({ kind, metadata: { labels = {} } }) => [kind, labels[PART_OF], labels["release"]])
      .filter(([, partOf]) => partOf !== "timecoin");
    expect(new Set(changed.map((each) => each.join(" ").trim()))).toEqual(
      new Set([
        "ConfigMap grafana",
        "PodMonitor kube-prometheus monitors",
        "PrometheusRule kube-prometheus rules",
      ]),
    );
  });

  describe("the alerts of timecoin-operator", () => {
    const rules = async (values: object) =>
      rulesOf(await chartRules(fixture().kube.cluster.helmPath, values));

    it("are those of the plain rules file, limited to the watched namespace", async () => {
      const all = JSON.stringify(await rules({ watchNamespace: "*" }));
      const ownNamespace = `{namespace=\\"${OPERATOR_NAMESPACE}\\"}`;
      expect(JSON.parse(all.replaceAll(ownNamespace, ""))).toEqual(plainRules());
      for (const { expr } of await rules({ watchNamespace: "chain" }))
        expect(expr).not.toMatch(/\w\{(?!namespace="(chain|timecoin-system)")/);
    });

    it("take the changes that the guide shows", async () => {
      const guide = readSection("docs/guides/production/monitoring.md#change-an-alert");
      const changed = await rules(parse(/```yaml\n(.*?)```/s.exec(guide)?.[1] ?? ""));
      const byName = Object.fromEntries(changed.map((rule) => [rule.alert, rule]));
      expect(changed).toHaveLength(plainRules().length - 1);
      expect(byName).not.toHaveProperty("TimeCoinFailureDomainTooLarge");
      expect(byName).toMatchObject({
        TimeCoinFinalitySlow: { for: "5m", expr: expect.stringMatching(/\[2m\]\)+ > 5\n/) },
        TimeCoinValidatorNotSigning: {
          labels: { severity: "warning", team: "chain" },
          annotations: {
            runbook_url: "https://git.example/timecoin/runbooks/validator-not-signing.md",
          },
        },
      });
    });

    it.each([
      { rules: { TimeCoinChainHalt: {} } },
      { rules: { TimeCoinChainHalted: { severity: "critcal" } } },
      { rules: { TimeCoinClockOff: { window: "1m" } } },
      { rules: { TimeCoinClockOff: { for: "30s1m" } } },
      { rules: { TimeCoinMemberSaturated: { threshold: 90 } } },
      { settle: "0s" },
      { alertLabels: { "my-team": "a" } },
      { alertLabels: { namespace: "a" } },
    ])("refuse %j", async (alerts) => {
      const logTail = expect.arrayContaining([expect.stringContaining("schema")]);
      await expect(rules({ alerts })).rejects.toMatchObject({ failure: { logTail } });
    });

    it("become a rules file by the guide's command", async () => {
      const [block = ""] = blocksOf("guides/production/monitoring.md", "Change an alert");
      const helmPath = fixture().kube.cluster.helmPath;
      const commands = `helm() { command '${helmPath}' "$@"; }; echo '{}' > values.yaml
${block}cat rules.yaml`;
      const variables = { CHART: fromRoot("charts/timecoin-operator") };
      const text = await runCommands(fixture().kube, commands, {
        member: "",
        variables,
        timeoutMs: 60_000,
      });
      expect(rulesOf(parse(text))).toHaveLength(plainRules().length);
      expect(text).not.toContain('namespace="default"');
    });

    it("are installed by an upgrade whose values have no such section", async () => {
      expect(await rules({ alerts: null, dashboards: null })).toHaveLength(plainRules().length);
    });
  });

  it("timecoin-operator installs its dashboards as labelled ConfigMaps", async () => {
    const release = new KubeAccess(fixture().kube.cluster, OPERATOR_NAMESPACE);
    const maps = await release.list("configmaps", "grafana_dashboard=1");
    const files = maps.flatMap(({ data = {} }) => Object.entries(data));
    expect(files).toHaveLength(3);
    for (const [name, text] of files) {
      const shipped = readFileSync(fromRoot("charts/timecoin-operator/dashboards", name), "utf8");
      expect(JSON.parse(text)).toEqual(JSON.parse(shipped));
    }
  });

  it.each(["timecoin-operator", "timecoin-network"])(
    "%s keeps names that YAML would take for a number or a boolean",
    async (chart) => {
      const monitors = ["--api-versions", "monitoring.coreos.com/v1/PodMonitor"];
      const rendered = await helm(
        "template",
        "123",
        fromRoot("charts", chart),
        "-n",
        "no",
        ...monitors,
      );
      expect(rendered).toContain('namespace: "no"');
      expect(rendered).not.toMatch(/(: |\[)(123|no)(\]|$)/m);
    },
  );

  it("refuse a value that they do not know", async () => {
    for (const wrong of ["spec.validatorz=4", "spec.template.scheduling.nodeSelektor.a=b"]) {
      await expect(template("timecoin-network", "--set", wrong)).rejects.toThrow();
    }
  });

  it("keep the CRDs in an uninstall, and the CRDs and the namespace in a prune of install.yaml", async () => {
    const files = mkdtempSync(join(tmpdir(), "timecoin-install-"));
    onTestFinished(() => rmSync(files, { recursive: true }));
    const charts = ["timecoin-crds", "timecoin-operator"].map((chart) => fromRoot("charts", chart));
    await helm("package", ...charts, "--version=1.0.0", `--destination=${files}`);
    await writeInstallFiles({ helm: fixture().kube.cluster.helmPath, version: "1.0.0" }, files);
    const objects = parseAllDocuments(readFileSync(join(files, "install.yaml"), "utf8")).map(
      (document) => document.toJS() as KubeJson,
    );
    const kindsWith = (annotation: string, option: string): unknown[] =>
      objects
        .filter(({ metadata }) => metadata.annotations?.[annotation]?.split(",").includes(option))
        .map(({ kind }) => kind);
    const crds = Array.from({ length: 6 }, () => "CustomResourceDefinition");
    expect(kindsWith("helm.sh/resource-policy", "keep")).toEqual(crds);
    for (const [annotation, option] of [
      ["kustomize.toolkit.fluxcd.io/prune", "disabled"],
      ["argocd.argoproj.io/sync-options", "Prune=false"],
      ["argocd.argoproj.io/sync-options", "Delete=false"],
    ] as const)
      expect(kindsWith(annotation, option)).toEqual(["Namespace", ...crds]);
  });

  describe("the roles for users", () => {
    const WRITE = "create delete deletecollection get list patch update watch";
    const VIEW = Object.fromEntries([
      ...["networks", "groups", "nodes", "chaos", "tasks"].flatMap((kind) => [
        [`timecoin${kind}`, "get list watch"],
        [`timecoin${kind}/status`, "get"],
      ]),
      ["timecoinnetworks/scale", "get"],
      ["timecoingroups/scale", "get"],
    ]) as Record<string, string>;
    const EDIT = {
      ...VIEW,
      timecoinnetworks: WRITE,
      timecoinchaos: WRITE,
      "timecoinnetworks/scale": "get patch update",
      "timecoingroups/scale": "get patch update",
    };

    /** The verbs on each of our resources, as the API server reports them to this user. */
    async function rightsOf(user: string): Promise<Record<string, string>> {
      const review = {
        apiVersion: "authorization.k8s.io/v1",
        kind: "SelfSubjectRulesReview",
        spec: { namespace: NAMESPACE },
      };
      const args = ["create", "--validate=false", "-f", "-", "-o", "json", "--as", user];
      const { stdout } = await fixture().kube.run(args, { input: JSON.stringify(review) });
      const { status } = JSON.parse(stdout) as { status: { resourceRules: Role["rules"] } };
      const rights: Record<string, readonly string[]> = {};
      for (const { apiGroups, resources, verbs } of status.resourceRules)
        for (const name of apiGroups.includes("timecoin.dev") ? resources : [])
          rights[name] = [...new Set([...(rights[name] ?? []), ...verbs])].toSorted();
      return Object.fromEntries(Object.entries(rights).map(([name, all]) => [name, all.join(" ")]));
    }

    it.each([
      ["view", VIEW],
      ["edit", EDIT],
      ["admin", { ...EDIT, timecointasks: WRITE }],
      ["timecoin:tasks", { ...VIEW, timecointasks: WRITE }],
    ])("give a user with %s exactly its rights", async (role, rights) => {
      const user = `with-${role}`;
      const binding = ["rolebinding", user, `--clusterrole=${role}`, `--user=${user}`];
      await fixture().kube.run(["create", ...binding]);
      await expect.poll(() => rightsOf(user)).toEqual(rights);
    });

    it("can be kept out of the built-in roles, or left out", async () => {
      const apart = await template("timecoin-crds", "--set=userRoles.aggregate=false");
      expect(apart.match(/^kind: ClusterRole$/gm)).toHaveLength(3);
      expect(apart).not.toContain("aggregate-to-");
      const none = await template("timecoin-crds", "--set=userRoles.enabled=false");
      expect(none).not.toMatch(/^kind: ClusterRole$/m);
    });
  });

  it.each([
    "list secrets",
    "watch secrets",
    "create pods --subresource=exec",
    "escalate roles",
    "delete nodes",
  ])("gives the operator no right to %s", async (access) => {
    const account = `system:serviceaccount:${OPERATOR_NAMESPACE}:timecoin-operator`;
    const { stdout } = await fixture().kube.run(
      ["auth", "can-i", ...access.split(" "), "--all-namespaces", "--as", account],
      { allowFailure: true },
    );
    expect(stdout.trim()).toBe("no");
  });
});
