// The parts of node:http that the node uses. An import statement would evaluate all of its exports,
// including an unused WebSocket client: 10 MiB, and 50 ms of CPU at each start.

export const { createServer, request, STATUS_CODES } = process.getBuiltinModule("node:http");
