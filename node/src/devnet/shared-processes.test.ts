import { expect, it } from "vitest";
import { groupsOf } from "./shared-processes.ts";

const namesOf = (length: number) => Array.from({ length }, (_, index) => `node-${index + 1}`);

it.each([
  { nodes: 1, cores: 2, maxOpenFiles: Infinity, processes: 1 },
  { nodes: 15, cores: 64, maxOpenFiles: Infinity, processes: 1 },
  { nodes: 100, cores: 2, maxOpenFiles: 20_000, processes: 4 },
  { nodes: 100, cores: 64, maxOpenFiles: 20_000, processes: 12 },
  { nodes: 256, cores: 2, maxOpenFiles: 20_000, processes: 5 },
  { nodes: 256, cores: 2, maxOpenFiles: 256, processes: 256 },
])("runs $nodes nodes in $processes processes: $cores cores, $maxOpenFiles files", (row) => {
  const groups = groupsOf(namesOf(row.nodes), row);
  expect(groups.map(([first]) => first)).toEqual(namesOf(row.processes));
  expect(groups.flat().toSorted()).toEqual(namesOf(row.nodes).toSorted());
});
