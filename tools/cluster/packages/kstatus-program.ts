// Builds kstatus/main.go with the real library. It takes the cluster's version of the Kubernetes libraries, so that
// they are compiled once.
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Progress } from "../../programs/progress.ts";
import { cachedFolder, disposableFolder } from "../cache.ts";
import { contentKey, keyOfFiles } from "../content-key.ts";
import { versions } from "../versions.ts";
import { runGo } from "./go-toolchain.ts";

const source = join(import.meta.dirname, "kstatus/main.go");
const libraries = versions.kubernetes.replace(/^1\./, "v0.");
const goMod = `module timecoin.dev/kstatus

go ${versions.goMinimum}

require (
	k8s.io/api ${libraries}
	k8s.io/apimachinery ${libraries}
	sigs.k8s.io/cli-utils v${versions.cliUtils}
)
`;

/** The path of the program. Errors: CLUSTER_GO_*. */
export async function ensureKstatus(progress: Progress): Promise<string> {
  const key = contentKey({ goMod, source: keyOfFiles({ "main.go": source }) });
  const { path } = await cachedFolder("programs", `kstatus-${key}`, async (folder) => {
    using scratch = disposableFolder("kstatus");
    writeFileSync(join(scratch.path, "go.mod"), goMod);
    cpSync(source, join(scratch.path, "main.go"));
    const args = ["build", "-mod=mod", "-o", join(folder, "kstatus")];
    await progress.step("programs", "building the kstatus program", async () => {
      await runGo({ args, cwd: scratch.path, timeoutMs: 900_000, log: "kstatus" });
    });
  });
  return join(path, "kstatus");
}
