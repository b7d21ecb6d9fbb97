// The messages of several Docker versions for a port that is in use.
import { expect, it } from "vitest";
import { takenAddress } from "./kind-cluster.ts";

it.each([
  [
    "Error response from daemon: driver failed programming external connectivity on endpoint timecoin-control-plane (5b1): Error starting userland proxy: listen tcp4 127.0.0.1:39741: bind: address already in use",
    "127.0.0.1:39741",
  ],
  [
    "Error response from daemon: driver failed programming external connectivity on endpoint x (1): Bind for 127.0.0.1:6443 failed: port is already allocated",
    "127.0.0.1:6443",
  ],
  [
    "Error response from daemon: failed to set up container networking: driver failed programming external connectivity on endpoint x (1): failed to bind host port for 127.0.0.1:40001:172.18.0.2:6443/tcp: address already in use",
    "127.0.0.1:40001",
  ],
  ["Error response from daemon: No such container: timecoin-control-plane", undefined],
])("takenAddress(%s) is %s", (stderr, address) => {
  expect(takenAddress(stderr)).toBe(address);
});
