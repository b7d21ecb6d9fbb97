// Serves the built site on loopback. As a program, it listens on port 4173 until Ctrl-C.

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { join } from "node:path";
import sirv from "sirv";
import { HTML } from "./paths.ts";

export async function serveSite(port: number): Promise<Server> {
  const notFound = readFileSync(join(HTML, "404.html"));
  const files = sirv(HTML, {
    etag: true,
    onNoMatch: (_request, response) =>
      response.writeHead(404, { "content-type": "text/html; charset=utf-8" }).end(notFound),
  });
  const server = createServer((request, response) => files(request, response));
  await once(server.listen(port, "localhost"), "listening");
  return server;
}

if (import.meta.main) {
  await serveSite(4173);
  console.log("The manual is at http://localhost:4173. Press Ctrl-C to stop.");
}
