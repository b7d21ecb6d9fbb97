// Who hears whom: each member's links with their round trips. A small network is a table. In a large one, a dot's size
// shows the time, and a list names one member's links.

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { isMissing, type Link, type LinkMatrix, type MemberView } from "../../api.ts";
import { age, duration, plural, some } from "../format.ts";
import { Scroll, Table } from "../parts/panel.tsx";
import { State } from "../parts/state.tsx";

const MAX_TABLE = 12;
const [EDGE, CELL] = [76, 12];
const LIMITS_MS = [0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000];

/** The round trips between the members that respond, the shortest first. */
const timesOf = ({ rows }: LinkMatrix): readonly number[] =>
  rows
    .flatMap(
      (row) =>
        row?.flatMap((link, other) => (typeof link === "number" && rows[other] ? link : [])) ?? [],
    )
    .toSorted((a, b) => a - b);

/** The three limits between the four sizes of dots. They lie around the median, so that slow links stand out in any network. */
function boundsOf(matrix: LinkMatrix): readonly number[] {
  const times = timesOf(matrix);
  const medianMs = times[Math.floor(times.length / 2)] ?? 0;
  const first = Math.min(
    Math.max(
      0,
      LIMITS_MS.findLastIndex((ms) => ms <= medianMs),
    ),
    LIMITS_MS.length - 3,
  );
  return LIMITS_MS.slice(first, first + 3);
}

const textOf = (link: Link): string =>
  typeof link === "number"
    ? duration(link)
    : link === "unknown"
      ? "not known"
      : (link ?? "no link");
const ring = (x: number, y: number): string => `M${x - 3} ${y}a3 3 0 1 0 6 0a3 3 0 1 0-6 0`;
const cross = (x: number, y: number): string => `M${x - 3} ${y - 3}l6 6m0-6l-6 6`;

interface Props {
  readonly matrix: LinkMatrix;
}

interface WithMembers extends Props {
  readonly members: readonly MemberView[];
}

/** Why a member has reported no links. */
function Absent({
  name,
  members,
}: Pick<WithMembers, "members"> & { readonly name: string | undefined }): JSX.Element {
  const member = members.find((each) => each.name === name);
  return member === undefined || member.position !== undefined ? (
    <State tone="unknown">Not known</State>
  ) : (
    <State tone={member.tone}>{member.state}</State>
  );
}

export function linkSummary(matrix: LinkMatrix): string {
  const links = matrix.rows.flatMap(
    (row, own) => row?.filter((_, other) => other !== own && matrix.rows[other] !== null) ?? [],
  );
  const times = timesOf(matrix);
  const [median, slowest] = [times[Math.floor(times.length / 2)], times.at(-1)];
  const silent = matrix.rows.filter((row) => row === null).length;
  const missing = `${links.filter(isMissing).length} of ${links.length} links missing${silent > 0 ? " among the others" : ""}`;
  const unknown = links.filter((link) => link === "unknown").length;
  return [
    silent > 0 && `no response from ${plural(silent, "member")}`,
    median !== undefined &&
      `round trip: median ${duration(median)}, slowest ${duration(slowest ?? median)}`,
    links.length > 0 && missing,
    unknown > 0 && `${unknown} not known`,
    `read ${age(matrix.ageMs)}`,
  ]
    .filter(Boolean)
    .join(" · ");
}

function LinkTable({ matrix: { names, rows }, members }: WithMembers): JSX.Element {
  return (
    <Table label="Links" columns={["Reported by", ...names.map((name) => `#${name}`)]}>
      {rows.map((row, own) => (
        <tr key={names[own]}>
          <th scope="row" class="whole">
            {names[own]}
          </th>
          {row?.map((link, other) => (
            <td key={names[other]} class="number">
              {own === other ? (
                <span class="soft">–</span>
              ) : isMissing(link) ? (
                <State tone="bad">{textOf(link)}</State>
              ) : link === "unknown" ? (
                <State tone="unknown">{textOf(link)}</State>
              ) : rows[other] === null ? (
                <span class="soft">was {textOf(link)}</span>
              ) : (
                textOf(link)
              )}
            </td>
          )) ?? (
            <td colSpan={names.length} class="middle">
              <Absent name={names[own]} members={members} />
            </td>
          )}
        </tr>
      ))}
    </Table>
  );
}

function Dots({ matrix }: Props): JSX.Element {
  const { names, rows } = matrix;
  const bounds = boundsOf(matrix);
  const sizeOf = (link: number): number => bounds.filter((ms) => link >= ms).length;
  const at = (index: number): number => EDGE + (index + 0.5) * CELL;
  const dots = ["", "", "", ""];
  let [missing, unmeasured, silent] = ["", "", ""];
  for (const [own, row] of rows.entries()) {
    if (row === null) silent += `M${EDGE} ${at(own)}h${names.length * CELL}`;
    for (const [other, link] of row?.entries() ?? []) {
      if (own === other) continue;
      if (isMissing(link)) missing += cross(at(other), at(own));
      else if (link === "unknown") unmeasured += ring(at(other), at(own));
      else dots[sizeOf(link)] += `M${at(other)} ${at(own)}h.01`;
    }
  }
  const side = EDGE + names.length * CELL + 2;
  return (
    <svg
      class="grid small"
      width={side}
      height={side}
      role="img"
      aria-label={`The links of ${names.length} members. The list beside it has those of one.`}
    >
      {names.map((name, index) => (
        <g key={name}>
          <text x={EDGE - 6} y={at(index) + 3.5} class="end">
            {name}
          </text>
          <text transform={`translate(${at(index) + 3.5} ${EDGE - 6}) rotate(-90)`}>{name}</text>
        </g>
      ))}
      {dots.map((d, size) => (
        <path key={size} class={`dot size-${size}`} d={d} />
      ))}
      <path class="missing" d={missing} />
      <path class="unmeasured" d={unmeasured} />
      <path class="silent" d={silent} />
    </svg>
  );
}

function DotLegend({ matrix }: Props): JSX.Element {
  const sizes = [...boundsOf(matrix).map((ms) => `under ${duration(ms)}`), "slower"];
  const keys = [
    ...sizes.map((text, size) => [`dot size-${size}`, "M7 7h.01", text]),
    ["missing", cross(7, 7), "no link, or silent"],
    ["unmeasured", ring(7, 7), "not known"],
    ["silent", "M0 7h14", "no response"],
  ];
  return (
    <ul class="legend">
      {keys.map(([mark, d, text]) => (
        <li key={mark}>
          <svg width={14} height={14} aria-hidden="true">
            <path class={mark} d={d} />
          </svg>
          {text}
        </li>
      ))}
    </ul>
  );
}

function OneMember({ matrix: { names, rows }, members }: WithMembers): JSX.Element {
  const [chosen, choose] = useState(names[0] ?? "");
  const row = rows[names.indexOf(chosen)];
  const links = names.flatMap((name, other) =>
    name === chosen ? [] : [{ name, link: row?.[other] ?? null }],
  );
  const lacking = links.filter(({ link }) => isMissing(link)).map(({ name }) => name);
  return (
    <div class="stack">
      <label>
        Links of{" "}
        <select value={chosen} onChange={({ currentTarget }) => choose(currentTarget.value)}>
          {names.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      {!row ? (
        <Absent name={chosen} members={members} />
      ) : (
        <>
          <p>
            {plural(links.length - lacking.length, "link")}
            {lacking.length > 0 && `, and none to ${some(lacking, 8)}`}.
          </p>
          <dl class="pairs">
            {links.map(
              ({ name, link }) =>
                !isMissing(link) && (
                  <div key={name}>
                    <dt>{name}</dt>
                    <dd>{textOf(link)}</dd>
                  </div>
                ),
            )}
          </dl>
        </>
      )}
    </div>
  );
}

export function Links({ matrix, members }: WithMembers): JSX.Element {
  const isSmall = matrix.names.length <= MAX_TABLE;
  // The view draws every second, and the matrix changes far less often.
  const dots = useMemo(
    () =>
      !isSmall && (
        <>
          <DotLegend matrix={matrix} />
          <Scroll label="Matrix of links">
            <Dots matrix={matrix} />
          </Scroll>
        </>
      ),
    [matrix],
  );
  if (isSmall) return <LinkTable matrix={matrix} members={members} />;
  return (
    <div class="beside">
      <div class="stack">{dots}</div>
      <OneMember matrix={matrix} members={members} />
    </div>
  );
}
