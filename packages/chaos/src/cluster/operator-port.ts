// The runner's only port, which the operator polls (plan/runner-protocol.ts). The console reads the timeline there.

import { once } from "node:events";
import type { Server } from "node:http";
import { json } from "node:stream/consumers";
import { createServer } from "@timecoin/runtime/node-http";
import {
  RUNNER_PORT,
  type RunnerAnswer,
  RunnerRequest,
  TIMELINE_PATH,
} from "../plan/runner-protocol.ts";
import type { Timeline } from "../verdict/report.ts";

const MAX_REQUEST_BYTES = 256 * 1024;

export async function openOperatorPort(
  respond: (request: RunnerRequest) => RunnerAnswer,
  timeline: () => Timeline | undefined,
): Promise<Server> {
  const server = createServer((request, response) => {
    if (request.method === "GET" && request.url === TIMELINE_PATH) {
      const soFar = timeline();
      return void response.writeHead(soFar === undefined ? 404 : 200).end(JSON.stringify(soFar));
    }
    const isBounded = Number(request.headers["content-length"]) <= MAX_REQUEST_BYTES;
    if (!isBounded) return void response.writeHead(413).end();
    json(request)
      .then((body) => response.end(JSON.stringify(respond(RunnerRequest.parse(body)))))
      .catch(() => response.writeHead(400).end());
  });
  await once(server.listen(RUNNER_PORT), "listening");
  return server;
}
