// A Vitest reporter that writes the time of each file to TEST_FILE_TIMES. The JSON report leaves out hooks, in which
// some files spend most of their time.

import { writeFileSync } from "node:fs";
import type { Reporter, TestModule } from "vitest/node";

// oxlint-disable-next-line import/no-default-export -- Vitest loads a reporter by its default export.
export default class FileTimes implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const path = process.env["TEST_FILE_TIMES"];
    const files = modules.map((module) => ({
      file: module.relativeModuleId,
      durationMs: module.diagnostic().duration,
    }));
    if (path !== undefined) writeFileSync(path, JSON.stringify(files));
  }
}
