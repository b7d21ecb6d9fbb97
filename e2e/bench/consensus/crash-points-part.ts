// One share of the crash points, in a process of its own: node e2e/bench/consensus/crash-points-part.ts STRIDE
// OFFSET [members] prints the report as JSON. Started by the benchmarks sim.crash-points and chain.crash-points.

import { crashPoints } from "@timecoin/node/sim/modes/crash-points";

const [stride = 1, offset = 0] = process.argv.slice(2, 4).map(Number);
console.log(
  JSON.stringify(crashPoints({ stride, offset, members: process.argv[4] === "members" })),
);
