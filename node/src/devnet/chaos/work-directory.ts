// Where the devnet of an experiment has its files. Pipelines publish the report directory, so no key stays in it. The
// files of a copy, which reveal the balances of its original, never enter it.

import { cpSync, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { type DevnetPlan, devnetPaths } from "../devnet-plan.ts";

export interface WorkDirectory {
  readonly path: string;
  /** Call it when the nodes have ended. The plan is absent if none was written. */
  readonly close: (plan: DevnetPlan | undefined) => void;
}

export function inReport(directory: string): WorkDirectory {
  const { validatorKey, nodeKey, adminToken, accountKey } = devnetPaths(directory);
  const close = (plan: DevnetPlan | undefined): void => {
    for (const { name } of plan?.nodes ?? [])
      for (const pathOf of [validatorKey, nodeKey, adminToken])
        rmSync(pathOf(name), { force: true });
    for (const { name } of plan?.accounts ?? []) rmSync(accountKey(name), { force: true });
  };
  return { path: directory, close };
}

/** `directory` gets only the logs. */
export function outsideReport(directory: string): WorkDirectory {
  const parent = mkdtempSync(join(tmpdir(), "timecoin-copy-"));
  // A report names a log by the last three parts of its path.
  const path = join(parent, basename(directory));
  const [from, to] = [devnetPaths(path), devnetPaths(directory)];
  const close = (plan: DevnetPlan | undefined): void => {
    try {
      for (const { name } of plan?.nodes ?? [])
        for (const log of ["log", "processLog"] as const)
          if (existsSync(from[log](name))) cpSync(from[log](name), to[log](name));
    } finally {
      rmSync(parent, { recursive: true, force: true });
    }
  };
  return { path, close };
}
