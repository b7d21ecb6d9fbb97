// The experiments of a network, and one of them with its timeline and checks. The server draws the timeline with the
// code of report.html.

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Experiment, Tone } from "../../api.ts";
import { dateTime, duration } from "../format.ts";
import { type Load, read, useLoad } from "../load.ts";
import { urlOf } from "../location.ts";
import type { OpenNetwork } from "../open-network.ts";
import { Link } from "../parts/link.tsx";
import { Loaded, sentence } from "../parts/loaded.tsx";
import { Empty, Heading, Panel, Scroll, Table } from "../parts/panel.tsx";
import { Banner, State } from "../parts/state.tsx";

const POLL_MS = 3_000;
const RESULTS: Readonly<Record<Experiment["checks"][number]["result"], readonly [Tone, string]>> = {
  Pass: ["good", "Pass"],
  Fail: ["bad", "Fail"],
  NotMeasured: ["open", "Not measured"],
};

const useExperiments = ({ view, to }: OpenNetwork): Load<readonly Experiment[]> =>
  useLoad(view.id, (signal) => read<readonly Experiment[]>(to("experiments"), signal), POLL_MS);

function lengthOf({ startedAt, endedAt }: Experiment): string {
  if (startedAt === undefined) return "–";
  return duration(
    Math.max(0, (endedAt === undefined ? Date.now() : Date.parse(endedAt)) - Date.parse(startedAt)),
  );
}

export function Experiments({ open }: { readonly open: OpenNetwork }): JSX.Element {
  return (
    <>
      <Heading title="Experiments">
        <span class="soft">{open.view.chainId}</span>
      </Heading>
      <Panel title="Running and finished">
        <Loaded load={useExperiments(open)}>
          {(all) =>
            all.length === 0 ? (
              <Empty>
                This network has no experiment. Start one with{" "}
                <code>kubectl timecoin chaos run FILE</code>.
              </Empty>
            ) : (
              <Table
                label="Experiments"
                columns={["Experiment", "State", "#Checks passed", "Started", "#Length"]}
                isWrapped
              >
                {all.map((one) => (
                  <tr key={one.name}>
                    <th scope="row" class="whole">
                      <Link to={open.to("experiments", one.name)}>{one.name}</Link>
                    </th>
                    <td class="wide first">
                      <State tone={one.tone}>{one.state}</State>{" "}
                      <span class="soft">{one.message}</span>
                    </td>
                    <td class="number key" data-label="checks passed">
                      {one.checks.length === 0
                        ? "–"
                        : `${one.checks.filter(({ result }) => result === "Pass").length} of ${one.checks.length}`}
                    </td>
                    <td class="whole" data-label="started">
                      {one.startedAt === undefined ? "–" : dateTime(one.startedAt)}
                    </td>
                    <td class="number" data-label="length">
                      {lengthOf(one)}
                    </td>
                  </tr>
                ))}
              </Table>
            )
          }
        </Loaded>
      </Panel>
    </>
  );
}

/** A browser keeps showing an image until its next address has loaded. */
function Timeline({ url, name }: { readonly url: string; readonly name: string }): JSX.Element {
  const [state, setState] = useState<"loading" | "shown" | "failed">("loading");
  return (
    <Scroll label="Timeline">
      {state === "loading" && <p class="empty loading">Loading…</p>}
      {state === "failed" && (
        <Empty>
          No timeline is available: the runner has just started, or the report was too large to
          store.
        </Empty>
      )}
      <img
        class="timeline"
        hidden={state !== "shown"}
        src={url}
        alt={`Timeline of ${name}: faults, blocks and finality`}
        onLoad={() => setState("shown")}
        onError={() => setState("failed")}
      />
    </Scroll>
  );
}

function Checks({ checks }: Pick<Experiment, "checks">): JSX.Element {
  return (
    <Table label="Checks" columns={["Result", "Check", "Observed", "Limit"]} isWrapped>
      {checks.map(({ name, meaning, result, observed, limit, baseline, note }) => (
        <tr key={name} class={result === "Fail" ? "bad" : undefined}>
          <td class="key">
            <State tone={RESULTS[result][0]}>{RESULTS[result][1]}</State>
          </td>
          <th scope="row">
            {name} <small>{meaning}</small>
          </th>
          <td class="text" data-label="Observed">
            {observed} {baseline && <small>baseline {baseline}</small>}{" "}
            {note && <small>{note}</small>}
          </td>
          <td class="text" data-label="Limit">
            {limit}
          </td>
        </tr>
      ))}
    </Table>
  );
}

function Details({ one, url }: { readonly one: Experiment; readonly url: string }): JSX.Element {
  const { name, state, tone, message, steps, stepIndex, isRunning, hasTimeline, checks } = one;
  const step =
    isRunning &&
    stepIndex !== undefined &&
    `Step ${stepIndex + 1} of ${steps.length}: ${steps[stepIndex] ?? ""}.`;
  return (
    <>
      <Banner tone={tone} title={`${state}.`}>
        {step || sentence(message)}
      </Banner>
      <Panel
        title="Timeline"
        aside={
          one.startedAt &&
          `started ${dateTime(one.startedAt)} · ${lengthOf(one)} · seed ${one.seed ?? "unknown"}`
        }
      >
        {hasTimeline ? (
          <Timeline url={url} name={name} />
        ) : (
          <Empty>
            There is no timeline while it does not run, or if it ended without a report.
          </Empty>
        )}
      </Panel>
      <Panel title="Checks">
        {checks.length === 0 ? (
          <Empty>The checks come with the verdict.</Empty>
        ) : (
          <Checks checks={checks} />
        )}
      </Panel>
    </>
  );
}

export function ExperimentPage({
  open,
  name,
}: {
  readonly open: OpenNetwork;
  readonly name: string;
}): JSX.Element {
  const load = useExperiments(open);
  return (
    <>
      <Heading title={name}>
        <span class="soft">experiment on {open.view.chainId}</span>
      </Heading>
      <Loaded load={load}>
        {(all) => {
          const one = all.find((each) => each.name === name);
          if (one === undefined)
            return (
              <Banner tone="bad" title="Not found.">
                This network has no such experiment. It may have been deleted.
              </Banner>
            );
          const version = encodeURIComponent((one.isRunning ? load.loadedAtMs : one.endedAt) ?? "");
          return (
            <Details
              one={one}
              url={`${urlOf(["api", ...open.to("timelines", name)])}?${version}`}
            />
          );
        }}
      </Loaded>
    </>
  );
}
