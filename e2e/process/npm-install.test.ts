// docs/start/npm-packages.md, followed in temporary folders with the real npm and its registry.

import {
  cpSync,
  existsSync,
  globSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { readDevnet } from "@timecoin/node/devnet/devnet-files";
import { devnetPaths, rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { FakeApiServer } from "@timecoin/operator/test/fake-apiserver/server";
import { readSection } from "@timecoin/protocol/test/manual";
import { execa } from "execa";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import manifest from "../../package.json" with { type: "json" };
import { blocksOf, listingOf } from "../../tools/network/guides.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { freePort } from "../harness/processes/free-port.ts";

const scratch = mkdtempSync(join(tmpdir(), "timecoin-npm-"));
const clone = join(scratch, "a clone");
const tarballs = join(scratch, "tarballs");
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

/** A user's shell: nothing of this checkout is on PATH, so `node` is the machine's, of any version. */
const USER_ENV = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(npm_(lifecycle|package|config_local)|INIT_CWD)/.test(name),
    ),
  ),
  PATH: process.env["PATH"]
    ?.split(delimiter)
    .filter((folder) => !folder.includes("node_modules"))
    .join(delimiter),
  REPOSITORY: `file://${encodeURI(clone)}`,
  TARBALLS: tarballs,
  npm_config_prefer_offline: "true",
  npm_config_audit: "false",
};
const NODE_24_ENV = {
  ...USER_ENV,
  PATH: `${dirname(process.execPath)}${delimiter}${USER_ENV.PATH}`,
};

const shell = (cwd: string, env = USER_ENV) => execa({ cwd, env, extendEnv: false });
const follow = (heading: string, cwd: string, env = USER_ENV) =>
  shell(cwd, env)("bash", ["-euc", blocksOf("npm-packages", heading).join("")]);

function newProject(name: string): string {
  const folder = join(scratch, name);
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), '{"type":"module"}');
  return folder;
}

/** Starts a program of the project. The test's end stops it. */
function start(project: string, env: typeof USER_ENV, program: string, ...args: string[]) {
  const child = shell(project, env)(join("node_modules/.bin", program), args, { reject: false });
  onTestFinished(async () => {
    child.kill("SIGTERM");
    await child;
  });
  return child;
}

async function payOnDevnet(project: string, env: typeof USER_ENV): Promise<string> {
  const directory = join(project, "devnet");
  const devnet = start(project, env, "timed", "devnet", "--validators", "1", "--dir", directory);
  let output = "";
  for (const stream of [devnet.stdout, devnet.stderr])
    stream.on("data", (part: Buffer) => (output += part.toString()));
  await expect.poll(() => output).toMatch(/first block/i);
  const { nodes, accounts } = readDevnet(directory) ?? expect.unreachable("no devnet");
  const [payer, payee] = accounts;
  const cli = (...args: string[]) =>
    shell(project, env)("node_modules/.bin/time-cli", [
      "--rpc-url",
      ...nodes.map(rpcUrlOf),
      ...args,
    ]);
  await cli(
    "send",
    `${payee?.address}`,
    "2.5",
    "--key",
    devnetPaths(directory).accountKey(`${payer?.name}`),
  );
  return (await cli("get-balance", `${payee?.address}`)).stdout;
}

/** Makes the clone from the working tree, so that uncommitted changes are tested too. */
async function commitWorkingTree(): Promise<void> {
  const { stdout } = await shell(fromRoot())`git ls-files -z --cached --others --exclude-standard`;
  for (const file of stdout
    .split("\0")
    .filter((name) => name !== "" && existsSync(fromRoot(name)))) {
    cpSync(fromRoot(file), join(clone, file), { recursive: true, verbatimSymlinks: true });
  }
  const git = shell(clone);
  await git`git init --quiet`;
  // Otherwise git compresses all files, and searches for similar ones, when npm clones the repository.
  await git`git config core.compression 0`;
  await git`git config pack.window 0`;
  await git`git add --all`;
  await git`git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit --quiet --message test`;
}

/**
 * Gives the clone this checkout's dependencies, because installing them takes longer than the build.
 * tools/packaging/npm-hook.test.ts checks that `npm pack` installs missing ones.
 */
function shareDependencies(folder = "node_modules"): void {
  mkdirSync(join(clone, folder));
  for (const entry of readdirSync(fromRoot(folder), { withFileTypes: true })) {
    const path = join(folder, entry.name);
    // Other tests write to these caches meanwhile.
    if (/^node_modules\/\.(cache|vite)/.test(path)) continue;
    if (entry.isDirectory()) shareDependencies(path);
    // The setup may rewrite the files at the top, so they are copied.
    else if (entry.isFile() && folder !== "node_modules")
      linkOrCopy(fromRoot(path), join(clone, path));
    else cpSync(fromRoot(path), join(clone, path), { recursive: true, verbatimSymlinks: true });
  }
}

/** A hard link fails across file systems, and for a file of another user. */
function linkOrCopy(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch {
    cpSync(from, to);
  }
}

const PUBLISHED_PATHS = [
  "@timecoin/sdk",
  "@timecoin/sdk/pay",
  "@timecoin/sdk/testing",
  "@timecoin/sdk/file-store",
  "@timecoin/sdk/node/backup",
  "@timecoin/node/chaos-builder",
  "@timecoin/chaos/plan/builder",
];

const fromGit = newProject("from git");
const fromTarballs = newProject("from tarballs");
let outputOfGitInstall = "";

// Side by side, because one after the other they would outlast all other process tests.
beforeAll(async () => {
  await commitWorkingTree();
  shareDependencies();
  const installTarballs = async () => {
    await follow("Build the tarballs", clone);
    await follow("Install the tarballs", fromTarballs, NODE_24_ENV);
  };
  const [{ stdout }] = await Promise.all([
    follow("From the repository", fromGit),
    installTarballs(),
  ]);
  outputOfGitInstall = stdout;
}, 1_200_000);

it("installs three programs from git, whatever Node the machine has", async () => {
  expect(outputOfGitInstall).toMatch(/^(\d+\.\d+\.\d+)\n\1\nUsage: kubectl timecoin/m);
  expect(await payOnDevnet(fromGit, USER_ENV)).toContain("1000002.5");
});

describe("the tarballs of a clone", () => {
  const project = fromTarballs;
  const inProject = shell(project, NODE_24_ENV);

  it("leave the clone unchanged, as does a pack that fails", async () => {
    const changes = async () => (await shell(clone)`git status --porcelain`).stdout;
    expect(await changes()).toBe("");
    await expect(
      shell(clone)`npm pack --workspace packages/chaos --pack-destination missing --loglevel error`,
    ).rejects.toThrow("ENOENT");
    await shell(clone)`npm run setup`;
    expect(await changes()).toBe("");
  });

  it("contain no TypeScript source", () => {
    const files = readdirSync(join(project, "node_modules/@timecoin"), {
      recursive: true,
      encoding: "utf8",
    });
    expect(files).toContain("sdk/lib/timecoin-sdk.js");
    expect(files.filter((file) => /(?<!\.d)\.ts$/.test(file))).toEqual([]);
  });

  it("make a payment final on a devnet", async () => {
    expect(await payOnDevnet(project, NODE_24_ENV)).toContain("1000002.5");
  });

  it("start the operator and its plugin", async () => {
    const apiServer = await FakeApiServer.start();
    onTestFinished(() => apiServer.close());
    const kubeconfig = {
      clusters: [
        {
          name: "test",
          cluster: { server: apiServer.endpoint.server.origin, "insecure-skip-tls-verify": true },
        },
      ],
      users: [{ name: "test", user: {} }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
      "current-context": "test",
    };
    writeFileSync(join(project, "kubeconfig"), JSON.stringify(kubeconfig));
    const port = await freePort();
    void start(
      project,
      NODE_24_ENV,
      "timecoin-operator",
      "--kubeconfig",
      "kubeconfig",
      "--http-port",
      `${port}`,
    );
    const readiness = () => fetch(`http://127.0.0.1:${port}/readyz`).then(({ status }) => status);
    await expect.poll(readiness).toBe(200);
    expect((await inProject`node_modules/.bin/kubectl-timecoin --help`).stdout).toContain(
      "diagnose",
    );
  });

  it("type-check and run an experiment that imports the builder", async () => {
    const [example = ""] =
      /^import \{ ExperimentBuilder.*?(?=^```)/ms.exec(
        readSection("docs/guides/testing/tutorial.md#write-an-experiment"),
      ) ?? [];
    writeFileSync(join(project, "guide.ts"), example);
    writeFileSync(
      join(project, "short.ts"),
      `import { ExperimentBuilder, on } from "@timecoin/chaos/plan/builder";
      export const experiment = new ExperimentBuilder({ load: { ratePerSecond: 5 }, baseline: "2s" })
        .step("slow", "3s", [on({ count: 1 }).network({ delay: "20ms" })])
        .build();`,
    );
    const tsc = fromRoot("node_modules/.bin/tsc");
    writeFileSync(join(project, "wrong.ts"), example.replace('"Kill"', '"Stroke"'));
    const checked = await inProject({
      reject: false,
    })`${tsc} --noEmit --strict --skipLibCheck --module nodenext guide.ts short.ts wrong.ts`;
    expect(checked.stdout).toMatch(/^wrong\.ts.*"Stroke".*$/);
    const printName = 'console.log((await import("./guide.ts")).experiment.steps[0].name)';
    expect((await inProject`node --input-type=module --eval ${printName}`).stdout).toBe("crash");
    // The verdict depends on how busy the machine is; chaos.test.ts checks verdicts.
    const { stderr } = await inProject({
      reject: false,
    })`node_modules/.bin/time-cli chaos run short.ts --devnet --out report`;
    const report = join(project, "report/report.json");
    expect(existsSync(report), stderr).toBe(true);
    expect(JSON.parse(readFileSync(report, "utf8"))).toMatchObject({ steps: [{ name: "slow" }] });
  });

  it("let a program import and type-check the paths of the manual, and no other path", async () => {
    const internal = ["sdk/rpc-client", "node/ports", "chaos/plan/experiment", "operator/main"];
    const imports = (paths: readonly string[]): string =>
      paths.map((path, index) => `export * as module${index} from "${path}";\n`).join("");
    writeFileSync(join(project, "published.ts"), imports(PUBLISHED_PATHS));
    writeFileSync(join(project, "internal.ts"), imports(internal.map((to) => `@timecoin/${to}`)));
    // Without --skipLibCheck, so that the packages' declarations are checked too.
    const { stdout } = await inProject({ reject: false })(fromRoot("node_modules/.bin/tsc"), [
      ..."--noEmit --strict --module nodenext --lib esnext,dom".split(" "),
      "published.ts",
      "internal.ts",
    ]);
    expect(stdout.split("\n")).toEqual(
      internal.map((to) => expect.stringMatching(`^internal.ts.*find module '@timecoin/${to}'`)),
    );
    await inProject`node published.ts`;
    await expect(inProject`node internal.ts`).rejects.toThrow("ERR_PACKAGE_PATH_NOT_EXPORTED");
  });

  it.each(["time-cli", "kubectl-timecoin"])("give %s every scenario, by its name", async (name) => {
    const chaos = async (...args: string[]) =>
      (
        await inProject(`node_modules/.bin/${name}`, ["chaos", ...args], {
          stripFinalNewline: false,
        })
      ).stdout;
    const files = globSync("*.yaml", { cwd: fromRoot("e2e/scenarios") });
    const listed = (await chaos("scenarios")).match(/^\S+/gm) ?? [];
    expect(new Set(listed.map((each) => `${each}.yaml`))).toEqual(new Set(files));
    expect(await chaos("scenarios", "ring")).toBe(
      readFileSync(fromRoot("e2e/scenarios/ring.yaml"), "utf8"),
    );
    expect(await chaos("validate", "ring")).toContain("ring: valid");
  });

  it("list and save the scenarios as the tutorial shows", async () => {
    const page = "guides/testing/tutorial.md";
    const commands = blocksOf(page, "Pick a scenario", 2).join("");
    const installed = commands.replaceAll("npm run -s time-cli --", "node_modules/.bin/time-cli");
    const { stdout } = await inProject("bash", ["-euc", installed]);
    const shown = listingOf(page, "Pick a scenario", "text").replace("…\n", "");
    expect(stdout.replaceAll(/ +/g, " ")).toContain(shown.replaceAll(/ +/g, " "));
    const saved = await inProject`node_modules/.bin/time-cli chaos validate my-links.yaml`;
    expect(saved.stdout).toContain("slow-links: valid");
  });

  it("have the manual that messages refer to, and their programs say where", async () => {
    const page = "reference/errors.md";
    const folders = [join(project, "node_modules/@timecoin/sdk/lib/docs")];
    for (const cwd of [project, fromGit])
      for (const name of ["timed", "time-cli", "kubectl-timecoin"]) {
        const { stdout } = await shell(cwd, NODE_24_ENV)`node_modules/.bin/${name} --help`;
        folders.push(stdout.slice(stdout.lastIndexOf("\n") + 1));
      }
    expect(folders.filter((folder) => !existsSync(join(folder, page)))).toEqual([]);
  });

  it("run the job of the guide to pipelines, in an empty folder", async () => {
    const workflow = listingOf("guides/testing/ci.md", "GitHub Actions", "yaml");
    const steps = (parse(workflow) as { run?: string }[]).flatMap(({ run }) => run ?? []);
    const job = join(scratch, "job");
    mkdirSync(job);
    const script = `VERSION=${manifest.version}\n${steps.join("\n")}`;
    const { stderr } = await shell(job, NODE_24_ENV)("bash", ["-euc", script], { reject: false });
    const report = join(job, "chaos-report/report.json");
    expect(existsSync(report), stderr).toBe(true);
    // Only the time limits depend on how busy the machine is.
    expect(JSON.parse(readFileSync(report, "utf8"))).toMatchObject({
      name: "rolling-crash",
      steps: expect.arrayContaining([
        expect.objectContaining({ injections: [expect.objectContaining({ hasBitten: true })] }),
      ]),
      replay: expect.stringContaining("chaos run rolling-crash --devnet"),
    });
  });

  it.each(["random.ts", "everything.ts"])("run a copy of the scenario %s", async (file) => {
    cpSync(fromRoot("e2e/scenarios", file), join(project, file));
    const { stdout } = await inProject`node_modules/.bin/time-cli chaos validate ${file}`;
    expect(stdout).toContain("step-1");
  });

  it.each(PUBLISHED_PATHS)("export from %s what its sources export", async (path) => {
    const script = `console.log(Object.keys(await import("${path}")).join())`;
    const { stdout } = await inProject`node --input-type=module --eval ${script}`;
    const names = Object.keys((await import(path)) as object);
    expect(stdout.split(",")).toEqual(names.toSorted());
  });
});
