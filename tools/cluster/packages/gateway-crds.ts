// The CRDs of the Gateway API's standard channel, from its Go module. Nothing is compiled.
import { join } from "node:path";
import { disposableFolder } from "../cache.ts";
import { versions } from "../versions.ts";
import { runGo } from "./go-toolchain.ts";

/** The folder with their files. Errors: CLUSTER_GO_*. */
export async function gatewayCrds(): Promise<string> {
  using scratch = disposableFolder("gateway-api");
  const args = ["mod", "download", "-json", `sigs.k8s.io/gateway-api@v${versions.gatewayApi}`];
  const { stdout } = await runGo({ args, cwd: scratch.path, timeoutMs: 300_000, log: "programs" });
  return join((JSON.parse(stdout) as { readonly Dir: string }).Dir, "config/crd/standard");
}
