// Validators by height. Each kind of mark is one path, so that a hundred validators draw as fast as four.

import type { JSX } from "preact";
import { whole } from "../format.ts";
import { useWidth } from "../parts/use-width.ts";
import { missingIn, type RecentBlock } from "../recent-blocks.ts";

const [RIGHT, TOP] = [56, 44];
/** Of a name's letter, with some to spare. */
const LETTER_WIDTH = 7.5;
/** Columns between two labelled heights. */
const LABEL_EVERY = 10;

const MARKS = {
  signed: (x: number, y: number, r: number) => `M${x - r} ${y - r}h${2 * r}v${2 * r}h${-2 * r}z`,
  leader: (x: number, y: number, r: number) =>
    `M${x} ${y - r - 2}l${r + 2} ${r + 2}l${-r - 2} ${r + 2}l${-r - 2} ${-r - 2}z`,
  missing: (x: number, y: number, r: number) =>
    `M${x - r} ${y - r}l${2 * r} ${2 * r}m0 ${-2 * r}l${-2 * r} ${2 * r}`,
  awaited: (x: number, y: number) => `M${x} ${y}h.01`,
} as const;
type Mark = keyof typeof MARKS;

const LEGEND: readonly (readonly [Mark, string])[] = [
  ["signed", "signed"],
  ["leader", "proposed the block"],
  ["missing", "signature missing"],
  ["awaited", "may still come"],
];

export function GridLegend(): JSX.Element {
  return (
    <ul class="legend">
      {LEGEND.map(([mark, text]) => (
        <li key={mark}>
          <svg width={14} height={14} aria-hidden="true">
            <path class={mark} d={MARKS[mark](7, 7, 4)} />
          </svg>
          {text}
        </li>
      ))}
    </ul>
  );
}

function pathsOf(
  blocks: readonly RecentBlock[],
  rows: ReadonlyMap<string, number>,
  { cell, left }: { readonly cell: number; readonly left: number },
): Record<Mark, string> {
  const paths = { signed: "", leader: "", missing: "", awaited: "" };
  for (const [column, { validators, signed, leader, isSettled }] of blocks.entries()) {
    for (const [index, key] of validators.entries()) {
      const at = [
        left + (column + 0.5) * cell,
        TOP + ((rows.get(key) ?? 0) + 0.5) * cell,
        Math.floor(cell * 0.32),
      ] as const;
      const own = signed[index] ? "signed" : isSettled ? "missing" : "awaited";
      if (key === leader) paths.leader += MARKS.leader(...at);
      if (key !== leader || own === "missing") paths[own] += MARKS[own](...at);
    }
  }
  return paths;
}

interface Props {
  readonly blocks: readonly RecentBlock[];
  readonly nameOf: (publicKey: string) => string;
}

type Layout = Readonly<Record<"cell" | "left" | "right", number>>;

function Columns({ blocks, cell, left, right }: Pick<Props, "blocks"> & Layout): JSX.Element {
  const x = (column: number): number => left + (column + 0.5) * cell;
  return (
    <>
      <text x={left - 10} y={12} class="end soft">
        height
      </text>
      <text x={left - 10} y={TOP - 10} class="end soft">
        round
      </text>
      <text x={right} y={TOP - 10} class="end soft">
        missed
      </text>
      {blocks.map(({ height, round }, column) => (
        <g key={height}>
          {height % LABEL_EVERY === 0 && (
            <text x={x(column)} y={12} class="middle soft">
              {whole(height)}
            </text>
          )}
          <text x={x(column)} y={TOP - 10} class={round === 0 ? "middle soft" : "middle strong"}>
            {round}
          </text>
        </g>
      ))}
    </>
  );
}

function Drawing({ blocks: all, nameOf, width }: Props & { readonly width: number }): JSX.Element {
  const cell = (all.at(-1)?.validators.length ?? 0) <= 16 ? 22 : 14;
  const letters = Math.max(6, ...(all.at(-1)?.validators ?? []).map((key) => nameOf(key).length));
  const left = 14 + Math.ceil(letters * LETTER_WIDTH);
  const blocks = all.slice(-Math.max(1, Math.floor((width - left - RIGHT) / cell)));
  const keys = [...new Set(blocks.flatMap(({ validators }) => validators))].toSorted((a, b) =>
    nameOf(a).localeCompare(nameOf(b), "en", { numeric: true }),
  );
  const missed = Map.groupBy(blocks.flatMap(missingIn), (key) => key);
  const paths = pathsOf(blocks, new Map(keys.map((key, row) => [key, row])), { cell, left });
  const right = left + blocks.length * cell + RIGHT;
  const label = `Heights ${blocks[0]?.height} to ${blocks.at(-1)?.height}: ${missed.size} of ${keys.length} validators have missed a signature`;
  return (
    <svg
      class="grid"
      width={width}
      height={TOP + keys.length * cell + 2}
      role="img"
      aria-label={label}
    >
      <Columns blocks={blocks} cell={cell} left={left} right={right} />
      {keys.map((key, row) => {
        const [y, count] = [TOP + (row + 0.5) * cell + 4, missed.get(key)?.length ?? 0];
        return (
          <g key={key} class={count === 0 ? undefined : "strong"}>
            <text x={left - 10} y={y} class="end">
              {nameOf(key)}
            </text>
            <text x={right} y={y} class={count === 0 ? "end soft" : "end"}>
              {count}
            </text>
          </g>
        );
      })}
      {LEGEND.map(([mark]) => (
        <path key={mark} class={mark} d={paths[mark]} />
      ))}
    </svg>
  );
}

export function SigningGrid(props: Props): JSX.Element {
  const [box, width] = useWidth();
  return <div ref={box}>{width > 0 && <Drawing {...props} width={width} />}</div>;
}
