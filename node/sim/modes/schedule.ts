// Schedules the faults of a plan on the virtual clock.

import type { Transaction } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { VirtualClock } from "../../test/memory/virtual-clock.ts";
import { type FaultPlan, isApart, type Partition } from "../faults/plan.ts";
import { type Chain, payment } from "../world/chain.ts";
import type { Links } from "../world/links.ts";
import type { Machine } from "../world/machine.ts";

/** The retry delay for a disk loss that came too early. */
const AGAIN_MS = 10;

interface World {
  readonly chain: Chain;
  readonly time: VirtualClock;
  readonly links: Links;
  readonly machines: readonly Machine[];
  /** Machines whose disk is failing, or has failed since their process started. */
  readonly troubled: Set<Machine>;
  /** A machine loses all of its disk, or gets an old copy of it; false if it is too early for that. */
  readonly wiped: (machine: Machine, isOld: boolean) => boolean;
  readonly submit: (machine: Machine, tx: Transaction) => void;
  readonly heal: () => void;
}

export function schedule(plan: FaultPlan, world: World): void {
  const { chain, time, machines, troubled } = world;
  const at = (atMs: number, act: () => void) => time.startTimer(atMs, act);
  const on = (index: number): Machine => {
    const machine = machines[index];
    invariant(machine !== undefined, `there is a machine ${index}`);
    return machine;
  };
  for (const { machine, atMs, afterPoints, kind, againAfterPoints = Infinity } of plan.deaths) {
    at(atMs, () => {
      on(machine).gate.dieAt(on(machine).gate.passed + afterPoints, kind);
      on(machine).nextDiesAt = againAfterPoints;
    });
  }
  for (const atMs of plan.powerLossesAtMs) {
    at(atMs, () => machines.forEach((machine) => machine.crash()));
  }
  for (const { atMs, a, b } of plan.cuts) at(atMs, () => on(a).cut(on(b).id));
  for (const { machine, fromMs, toMs, trouble } of plan.troubles) {
    at(fromMs, () => {
      on(machine).disks.trouble = trouble;
      troubled.add(on(machine));
    });
    at(toMs, () => {
      on(machine).disks.trouble = undefined;
    });
  }
  for (const { machine, atMs, isOld = false } of plan.wipes) {
    const wipe = (): void => {
      const isDone = world.wiped(on(machine), isOld);
      if (!isDone && time.monotonicMs() < plan.healAtMs) at(AGAIN_MS, wipe);
    };
    at(atMs, wipe);
  }
  for (const { machine, atMs } of plan.forgets) {
    at(atMs, () => {
      on(machine).crash();
      on(machine).disks.renew();
    });
  }
  for (const { machine, atMs, byMs } of plan.jumps) {
    at(atMs, () => on(machine).clock.jump(byMs));
  }
  for (const { machine, atMs, ...spend } of plan.payments) {
    at(atMs, () => world.submit(on(machine), payment(chain, spend)));
  }
  for (const partition of plan.partitions) {
    at(partition.fromMs, () => begin(partition, world));
    at(partition.toMs, () => world.links.end(partition));
  }
  at(plan.healAtMs, world.heal);
}

function begin(partition: Partition, { links, machines }: World): void {
  links.begin(partition);
  if (!partition.breaksLinks) return;
  for (const a of machines) {
    for (const b of machines) {
      if (isApart(partition, a.options.index, b.options.index)) a.cut(b.id);
    }
  }
}
