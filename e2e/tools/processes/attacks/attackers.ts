// Runs attacks in a separate process, so that their work does not delay the measuring process. The network and the
// names of the attacks are passed as one JSON argument.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { setPriority } from "node:os";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { endWithThisProcess } from "../../child-processes.ts";
import { ATTACKS, SYBIL_ATTACK } from "./attacks.ts";
import type { Attack, Victim } from "./linked-attackers.ts";

interface Order {
  readonly attacks: readonly string[];
  readonly victim: Victim;
}

const KEY = "hex:";
const toText = (order: Order): string =>
  JSON.stringify(order, (_, value: unknown) =>
    value instanceof Uint8Array ? KEY + toHex(value) : value,
  );
const fromText = (text: string): Order =>
  JSON.parse(text, (_, value: unknown) =>
    typeof value === "string" && value.startsWith(KEY) ? fromHex(value.slice(KEY.length)) : value,
  ) as Order;

/** Resolves when the attacks have begun, at this scheduling priority. They run until the result is disposed. */
export async function startAttack(
  attacks: readonly Attack[],
  victim: Victim,
  priority: number,
): Promise<AsyncDisposable | undefined> {
  if (attacks.length === 0) return undefined;
  const order = toText({ attacks: attacks.map(({ name }) => name), victim });
  const child = spawn(process.execPath, [import.meta.filename, order], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  endWithThisProcess(child, "SIGKILL");
  const ended = once(child, "exit");
  await Promise.race([once(child.stdout, "data"), ended]);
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
  const { attacks, victim } = fromText(process.argv[2] ?? "");
  const chosen = [...ATTACKS, SYBIL_ATTACK].filter(({ name }) => attacks.includes(name));
  console.log("attacking");
  await Promise.all(chosen.map(({ run }) => run(victim)));
}
