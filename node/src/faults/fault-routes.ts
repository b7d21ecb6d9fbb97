// The admin API's fault routes (docs/reference/admin.md): start, stop and list faults, and measure
// their effect. They are part of the admin application, so every request is authenticated.

import {
  type DiskState,
  type EnteredRounds,
  FaultRequestSchema,
} from "@timecoin/chaos/plan/fault-spec";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import type { Express } from "express";
import * as z from "zod";
import { bodyOf } from "../ops/admin-body.ts";
import type { ActiveFaults } from "./active-faults.ts";
import type { MeasuredLink } from "./link-probe.ts";

const FaultId = z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/);

export interface FaultRoutesOptions {
  readonly faults: ActiveFaults;
  readonly links: () => Promise<readonly MeasuredLink[]>;
  readonly rounds: () => EnteredRounds;
  readonly disk: () => DiskState | undefined;
}

export function addFaultRoutes(app: Express, options: FaultRoutesOptions): void {
  const { faults, links, rounds, disk } = options;
  app.get("/faults", (_request, response) => {
    response.json({ faults: faults.list() });
  });
  app.put("/faults/:id", (request, response) => {
    const id = FaultId.safeParse(request.params.id);
    if (!id.success)
      throw new CodedError(
        "ADMIN_REQUEST",
        `${JSON.stringify(request.params.id)} is not a valid fault name: use 1 to 64 letters, digits, dots, - and _`,
      );
    response.json(orThrow(faults.begin(id.data, bodyOf(request, FaultRequestSchema))));
  });
  app.delete("/faults/:id", (request, response) => {
    response.json({ ended: faults.end(request.params.id) ? 1 : 0 });
  });
  app.delete("/faults", (_request, response) => {
    response.json({ ended: faults.endAll() });
  });
  app.get("/links", async (_request, response) => {
    response.json({ links: await links() });
  });
  app.get("/rounds", (_request, response) => {
    response.json(rounds());
  });
  app.get("/disk", (_request, response) => {
    response.json(disk() ?? null);
  });
}
