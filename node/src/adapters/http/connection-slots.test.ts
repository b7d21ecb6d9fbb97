import { Socket } from "node:net";
import { expect, it } from "vitest";
import { ConnectionSlots } from "./connection-slots.ts";

it.each([
  ["10.0.0.1", 2],
  ["127.0.0.6", 4],
  ["::ffff:127.0.0.6", 4],
  ["::6", 4],
])("of six connections from %s, %i stay open", (address, open) => {
  const places = new ConnectionSlots({ maxConnections: 4, maxPerAddress: 2 });
  const sockets = Array.from({ length: 6 }, (_, port) =>
    Object.defineProperties(new Socket(), {
      remoteAddress: { value: address },
      remotePort: { value: port },
    }),
  );
  for (const socket of sockets) places.admit(socket);
  expect(sockets.filter(({ destroyed }) => !destroyed)).toHaveLength(open);
});
