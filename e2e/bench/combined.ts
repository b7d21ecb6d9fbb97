// Makes one benchmark of two related ones. The names of each part become aliases that run only that part.

import type { Benchmark, Say, SmallRun } from "./benchmark.ts";
import type { Figure } from "./figure.ts";
import { problemsOf } from "./small-form.ts";

const namesOf = ({ name, aliases = [] }: Benchmark): readonly string[] => [name, ...aliases];

/** Two parts may have figures of the same name. */
const ofPart = ({ name }: Benchmark, one: Figure): Figure => ({
  ...one,
  name: `${name}: ${one.name}`,
});

async function smallRunOf(part: Benchmark, say: Say): Promise<SmallRun> {
  const { figures, control } = await part.small(say);
  return {
    figures: figures.map((one) => ofPart(part, one)),
    control: { ...control, figure: ofPart(part, control.figure) },
  };
}

export const combined = (name: string, first: Benchmark, second: Benchmark): Benchmark => ({
  name,
  aliases: [first, second].flatMap(namesOf),
  what: `${first.what}. Then ${second.what}`,
  target: `${first.target}. Then ${second.target}`,
  async measure(say, scale, selection) {
    const named = [first, second].find((part) => namesOf(part).includes(selection?.name ?? name));
    if (named !== undefined) return await named.measure(say, scale, selection);
    const figuresOf = async (part: Benchmark) =>
      (await part.measure(say, scale, selection)).figures.map((one) => ofPart(part, one));
    return { figures: [...(await figuresOf(first)), ...(await figuresOf(second))] };
  },
  async small(say) {
    const [one, other] = [await smallRunOf(first, say), await smallRunOf(second, say)];
    // Both controls must miss their targets, so a faulty one is the one to report.
    const { control } = problemsOf(one).length > 0 ? one : other;
    return { figures: [...one.figures, ...other.figures], control };
  },
});
