// Missing capacity is reported before anything starts.
import { expect, it } from "vitest";
import { lacksOf, machineOf, requireCapacity, warningOf } from "./preflight.ts";

const FIFTY = { validators: 50, fullNodes: 0 };
const machine = { cores: 2, memoryMiB: 20_000, inotifyInstances: 1_024, openFiles: 1_000_000 };

it.each([50, 100])("lets %i validators start on two cores", (validators) => {
  const members = { validators, fullNodes: 0 };
  expect(lacksOf({ pods: 280, machine }, members)).toEqual([]);
  expect(warningOf({ pods: 280, machine }, members)).toBeUndefined();
  expect(() => requireCapacity({ pods: validators }, members)).not.toThrow();
});

it("names all that is missing, with both figures", () => {
  const small = { cores: 1, memoryMiB: 4_000, inotifyInstances: 128, openFiles: 1_024 };
  expect(lacksOf({ pods: 40, machine: small }, FIFTY)).toEqual([
    "50 free pod slots are needed, and there are 40",
    "8500 MiB of free memory are needed, and there are 4000",
    "200 inotify instances (sysctl fs.inotify.max_user_instances) are needed, and there are 128",
    "15000 open files (sysctl fs.file-max) are needed, and there are 1024",
  ]);
  expect(() => requireCapacity({ pods: 40 }, FIFTY)).toThrow(/STRESS_MACHINE.*there are 40/);
});

it("only warns of too few cores", () => {
  const slow = { ...machine, cores: 1 };
  expect(lacksOf({ pods: 280, machine: slow }, FIFTY)).toEqual([]);
  expect(warningOf({ pods: 280, machine: slow }, FIFTY)).toContain("about 2 cores");
});

it("reads a node's figures", () => {
  expect(machineOf("2\n24057088\n1024\n9223372036854775807\n")).toMatchObject({
    cores: 2,
    memoryMiB: 23_493,
    inotifyInstances: 1_024,
  });
});
