// An earlier commit of this repository, for tests and benchmarks that run two versions side by side.

import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readlinkSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type * as CurrentSdk from "@timecoin/sdk";
import { fromRoot } from "../../tools/network/product-images.ts";
import { run } from "../../tools/programs/run-command.ts";
import { importFrom } from "../compatibility/other-checkout.ts";

const TIMEOUT = { timeoutMs: 120_000 };

/** Version 0.3.0, from which most users upgrade. */
export const PREVIOUS_RELEASE = "afea4ea2";

const git = async (...args: readonly string[]): Promise<string> =>
  (await run("git", ["-C", fromRoot(), ...args], TIMEOUT)).stdout.trim();

/** The id of the commit that git knows by this name, if there is one. */
export const commitOf = (name: string): Promise<string | undefined> =>
  git("rev-parse", "--verify", "--end-of-options", `${name}^{commit}`).catch(() => undefined);

/** Extracts the files of a commit into `folder`. */
export async function checkOut(folder: string, commit: string): Promise<void> {
  if ((await commitOf(commit)) === undefined)
    throw new Error(`this clone lacks the commit ${commit}: run \`git fetch --unshallow\``);
  const archive = join(folder, "checkout.tar");
  await git("archive", "--output", archive, commit);
  await run("tar", ["-xf", archive, "-C", folder], TIMEOUT);
}

/**
 * Makes the node of an earlier checkout runnable, with its own workspace packages and today's other libraries. Those
 * that only 0.3.0 needs, such as its XML parser, are dependencies of e2e.
 */
export function linkDependencies(folder: string): void {
  symlinkSync(fromRoot("node_modules"), join(folder, "node_modules"));
  for (const parent of ["node", "packages"].filter((name) => existsSync(join(folder, name)))) {
    const scope = join(folder, parent, "node_modules/@timecoin");
    mkdirSync(scope, { recursive: true });
    for (const name of readdirSync(fromRoot("node_modules/@timecoin")))
      symlinkSync(
        join("..", readlinkSync(fromRoot("node_modules/@timecoin", name))),
        join(scope, name),
      );
  }
}

export type Sdk = typeof CurrentSdk;

export interface Release extends Disposable {
  /** Of its runnable checkout. */
  readonly path: string;
  readonly sdk: Sdk;
}

export async function checkOutPreviousRelease(): Promise<Release> {
  using held = new DisposableStack();
  const { path } = held.use(mkdtempDisposableSync(join(tmpdir(), "timecoin-older-")));
  await checkOut(path, PREVIOUS_RELEASE);
  linkDependencies(path);
  const sdk = await importFrom<Sdk>(path, "packages/sdk/src/index.ts");
  const kept = held.move();
  return { path, sdk, [Symbol.dispose]: () => kept.dispose() };
}
