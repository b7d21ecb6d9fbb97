// What the node uses of node:http. An import statement would make all that the module exports, also a WebSocket client
// that nobody here uses: 10 MiB, and 50 ms of CPU at each start.

export const { createServer, request } = process.getBuiltinModule("node:http");
