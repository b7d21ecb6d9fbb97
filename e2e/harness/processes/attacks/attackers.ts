// Runs attacks in a separate process, so that their work does not delay the measuring process.

import { fork } from "node:child_process";
import { once } from "node:events";
import { setPriority } from "node:os";
import { endWithThisProcess } from "../../child-processes.ts";
import { ATTACKS, SYBIL_ATTACK } from "./attacks.ts";
import type { Attack, Victim } from "./linked-attackers.ts";

interface Order {
  readonly attacks: readonly string[];
  readonly victim: Victim;
}

/** Resolves when the attacks have begun, at this scheduling priority. They run until the result is disposed. */
export async function startAttack(
  attacks: readonly Attack[],
  victim: Victim,
  priority: number,
): Promise<AsyncDisposable | undefined> {
  if (attacks.length === 0) return undefined;
  const child = fork(import.meta.filename, { serialization: "advanced" });
  endWithThisProcess(child, "SIGKILL");
  const ended = once(child, "exit");
  await Promise.race([once(child, "message"), ended]);
  child.send({ attacks: attacks.map(({ name }) => name), victim } satisfies Order);
  if (priority > 0 && child.pid !== undefined) setPriority(child.pid, priority);
  return {
    async [Symbol.asyncDispose]() {
      const isRunning = child.kill("SIGKILL");
      await ended;
      if (!isRunning) throw new Error("the attackers ended before their time");
    },
  };
}

if (import.meta.main) {
  process.send?.("ready");
  const [{ attacks, victim }] = (await once(process, "message")) as [Order];
  const chosen = [...ATTACKS, SYBIL_ATTACK].filter(({ name }) => attacks.includes(name));
  await Promise.all(chosen.map(({ run }) => run(victim)));
}
