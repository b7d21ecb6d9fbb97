// The runner's only port, which the operator polls (plan/runner-protocol.ts).

import { once } from "node:events";
import type { Server } from "node:http";
import { json } from "node:stream/consumers";
import { createServer } from "@timecoin/runtime/node-http";
import { RUNNER_PORT, type RunnerAnswer, RunnerRequest } from "../plan/runner-protocol.ts";

const MAX_REQUEST_BYTES = 256 * 1024;

export async function openOperatorPort(
  respond: (request: RunnerRequest) => RunnerAnswer,
): Promise<Server> {
  const server = createServer((request, response) => {
    const isBounded = Number(request.headers["content-length"]) <= MAX_REQUEST_BYTES;
    if (!isBounded) return void response.writeHead(413).end();
    json(request)
      .then((body) => response.end(JSON.stringify(respond(RunnerRequest.parse(body)))))
      .catch(() => response.writeHead(400).end());
  });
  await once(server.listen(RUNNER_PORT), "listening");
  return server;
}
