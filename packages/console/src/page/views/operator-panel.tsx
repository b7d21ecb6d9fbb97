// What the operator does, why it waits, what comes next, and the command that helps.

import type { JSX } from "preact";
import type { NetworkSummary, OperatorWork, RolloutStep } from "../../api.ts";
import { reported, spaced } from "../format.ts";
import { Command } from "../parts/command.tsx";
import { Panel, Scroll } from "../parts/panel.tsx";
import { State } from "../parts/state.tsx";

function Order({ steps }: { readonly steps: readonly RolloutStep[] }): JSX.Element {
  return (
    <div>
      <h3>What remains, in order</h3>
      <Scroll label="Order of the changes">
        <ol class="order">
          {steps.map(({ action, subject, why, isCurrent }) => (
            <li key={`${action} ${subject}`} aria-current={isCurrent ? "step" : undefined}>
              <span>
                {action} <b>{subject}</b> {isCurrent && <span class="tag">now</span>}{" "}
                <span class="soft">{why}</span>
              </span>
            </li>
          ))}
        </ol>
      </Scroll>
    </div>
  );
}

export function OperatorPanel({
  work,
  report,
}: {
  readonly work: OperatorWork;
  readonly report: NetworkSummary;
}): JSX.Element {
  const { doing, message, obstacles, steps, notes, help } = work;
  const { warning } = report;
  return (
    <Panel title="Operator" aside={reported(report)}>
      <div class="halves">
        <div class="stack">
          {warning !== undefined && (
            <p>
              <State tone="open">Stale</State> <span class="soft">{warning}</span>
            </p>
          )}
          <p>
            <b class="large">{spaced(doing).replace(",Scaling", ", scaling")}</b>{" "}
            <span class="soft">{message}</span>
          </p>
          {obstacles.map(({ type, status, reason, message: why, tone }) => (
            <p key={type}>
              <State tone={tone}>{spaced(reason)}</State>{" "}
              <span class="code soft">{`${type}=${status}`}</span>
              <br />
              {why}
            </p>
          ))}
          {notes.map((note) => (
            <p key={note}>{note}</p>
          ))}
          {help !== undefined && (
            <div>
              <h3>{help.purpose}</h3>
              <Command text={help.command} />
            </div>
          )}
        </div>
        {steps.length > 0 && <Order steps={steps} />}
      </div>
    </Panel>
  );
}
