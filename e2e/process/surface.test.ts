// The programs return what the snapshots record. After an intended change, run this file with `-u`.

import { expect, it } from "vitest";
import { takeSurface } from "../harness/surface/take-surface.ts";

it("keeps the --json output, the routes and the exit codes", async () => {
  const lines = await takeSurface();
  for (const area of ["json", "http", "exits"]) {
    const text = lines.filter((line) => line.startsWith(`${area} `)).join("\n");
    await expect.soft(`${text}\n`).toMatchFileSnapshot(`golden/${area}.txt`);
  }
});
