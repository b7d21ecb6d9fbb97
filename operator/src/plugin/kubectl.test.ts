// The plugin with a script in the place of kubectl. The script records its calls, and its kubeconfig is a file.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { createClusterAccess } from "./kubectl.ts";
import { runPlugin } from "./program.ts";

let folder = "";
let stderr = "";
const err = (text: string): void => void (stderr += text);
const calls = (): string[] => readFileSync(join(folder, "calls"), "utf8").trim().split("\n");

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text, { mode: 0o755 });
  return join(folder, name);
}

function installKubectl(commands = ""): void {
  const lines = [
    "#!/bin/sh",
    `cd '${folder}'`,
    'case "$*" in *"config view"*) exec cat config ;; esac',
    'echo "$*" >> calls',
    commands,
  ];
  vi.stubEnv("KUBECTL", write("kubectl", lines.join("\n")));
}

function useContext(current: string): void {
  const contexts = [
    { name: "recovery", context: { namespace: "pay" } },
    { name: "other", context: {} },
  ];
  write("config", JSON.stringify({ "current-context": current, contexts }));
}

beforeEach(() => {
  [folder, stderr] = [mkdtempSync(join(tmpdir(), "timecoin-kubectl-")), ""];
  vi.stubEnv("KUBERNETES_SERVICE_HOST", undefined);
  useContext("recovery");
  installKubectl();
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

it.each([
  [undefined, "pay"],
  ["shop", "shop"],
])("a restore stays in the place that its question names (%s)", async (ofManifest, namespace) => {
  const manifest = {
    apiVersion: "timecoin.dev/v1alpha1",
    kind: "TimeCoinNetwork",
    metadata: { name: "demo", namespace: ofManifest },
    spec: {
      image: { repository: "timed", tag: "1" },
      chain: { id: "demo", profile: "Devnet" },
      validators: { replicas: 4 },
      expectedGenesisHash: "0".repeat(64),
      backup: {
        bucket: { endpoint: "https://s3.invalid", name: "backups", secretRef: { name: "s3" } },
      },
    },
  };
  const file = write("network.json", JSON.stringify(manifest));
  installKubectl(`case "$*" in *"get secrets,configmaps"*) echo '{"items": []}' ;; esac`);
  const readLine = (): Promise<string> => {
    useContext("other");
    return Promise.resolve("yes");
  };
  const io = { ...createClusterAccess(err), out: () => undefined, err, readLine };
  expect(await runPlugin(io, ["restore", "demo", "--manifest", file, "--no-wait"])).toBe(0);
  expect(stderr).toContain(`In context recovery, namespace ${namespace}:\nAre both true?`);
  const flags = `--context=recovery --namespace=${namespace}`;
  expect(calls()).toContain(`${flags} create --field-manager=kubectl --filename=-`);
  expect(calls().filter((call) => !call.startsWith(flags))).toEqual([]);
});

it.each([
  ["recovery", {}, "--context=recovery --namespace=pay get"],
  ["recovery", { context: "other" }, "--context=other --namespace=default get"],
  ["recovery", { namespace: "shop" }, "--context=recovery --namespace=shop get"],
  ["", {}, "get"],
])("with the current context '%s', %j calls %s", async (current, target, call) => {
  useContext(current);
  await createClusterAccess(err).connect(target).run(["get"]);
  expect(calls()).toEqual([call]);
});

it("shows a login prompt while kubectl waits for the login", async () => {
  installKubectl("echo 'enter the code 1234' >&2; until [ -f login ]; do sleep 0.05; done");
  const logIn = (prompt: string): void => void write("login", prompt);
  await createClusterAccess(logIn).connect({}).run(["get"]);
  expect(readFileSync(join(folder, "login"), "utf8")).toBe("enter the code 1234\n");
});

it("shows the warnings of a call that succeeds, and quotes a failure in its error", async () => {
  installKubectl('echo "about $3" >&2; [ "$3" = apply ]');
  const kubectl = createClusterAccess(err).connect({});
  await kubectl.run(["apply"]);
  expect(stderr).toBe("about apply\n");
  await expect(kubectl.run(["get"])).rejects.toThrow("kubectl get: about get");
});
