// Builds Flux's helm-controller and the Prometheus Operator from their Go modules. Only benchmarks use them.
// `go install` refuses both modules, because they replace dependencies. So they are built together in a module of
// ours, which also compiles the Kubernetes libraries only once.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "../../programs/progress.ts";
import { cachedFolder, disposableFolder } from "../cache.ts";
import { contentKey } from "../content-key.ts";
import { versions } from "../versions.ts";
import { buildTimeoutMs } from "./components.ts";
import { copyWritable, runGo } from "./go-toolchain.ts";

const HELM_CONTROLLER = "github.com/fluxcd/helm-controller";
const SOURCE_CONTROLLER = "github.com/fluxcd/source-controller";
const PROMETHEUS_OPERATOR = "github.com/prometheus-operator/prometheus-operator";

const goMod = `module timecoin.dev/controllers

go ${versions.goMinimum}

require (
	${HELM_CONTROLLER} v${versions.flux.helmController}
	${PROMETHEUS_OPERATOR} v${versions.prometheusOperator}
)

replace github.com/opencontainers/go-digest => github.com/opencontainers/go-digest v${versions.flux.goDigest}
`;

/** The controllers do little work here, so they are compiled without optimization, which shortens the build. */
const flags = ["-gcflags=all=-dwarf=false -N -l", "-gcflags=std=-dwarf=false", "-ldflags=-s -w"];

const CRDS = [
  {
    module: `${HELM_CONTROLLER}@v${versions.flux.helmController}`,
    from: "config/crd/bases",
    to: "flux-crds",
  },
  {
    module: `${SOURCE_CONTROLLER}@v${versions.flux.sourceController}`,
    from: "config/crd/bases",
    to: "flux-crds",
  },
  {
    module: `${PROMETHEUS_OPERATOR}@v${versions.prometheusOperator}`,
    from: "example/prometheus-operator-crd",
    to: "prometheus-crds",
  },
] as const;

export interface ControllerProgram {
  readonly program: string;
  /** The folder with the CRDs that the controller watches. */
  readonly crds: string;
}

export interface ControllerPrograms {
  readonly helmController: ControllerProgram;
  readonly prometheusOperator: ControllerProgram;
}

/** Errors: CLUSTER_GO_*. */
export async function ensureControllers(progress: Progress): Promise<ControllerPrograms> {
  const key = contentKey({ goMod, flags, crds: JSON.stringify(CRDS) });
  const what = "building helm-controller and the Prometheus Operator with Go, once";
  const { path } = await cachedFolder("programs", `controllers-${key}`, (folder) =>
    progress.step("programs", what, () => build(folder)),
  );
  return {
    helmController: { program: join(path, "helm-controller"), crds: join(path, "flux-crds") },
    prometheusOperator: { program: join(path, "operator"), crds: join(path, "prometheus-crds") },
  };
}

async function build(output: string): Promise<void> {
  using source = disposableFolder("controllers");
  const go = (...args: readonly string[]) =>
    runGo({ args, cwd: source.path, timeoutMs: buildTimeoutMs, log: "controllers-build" });
  writeFileSync(join(source.path, "go.mod"), goMod);
  for (const { module, from, to } of CRDS) {
    const { stdout } = await go("mod", "download", "-json", module);
    const { Dir } = JSON.parse(stdout) as { readonly Dir: string };
    copyWritable(join(Dir, from), join(output, to));
  }
  const packages = [HELM_CONTROLLER, `${PROMETHEUS_OPERATOR}/cmd/operator`];
  await go("build", "-v", "-mod=mod", ...flags, "-o", `${output}/`, ...packages);
}
