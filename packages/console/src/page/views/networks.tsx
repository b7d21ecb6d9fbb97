// The networks of a cluster, as their operator reports them.

import type { JSX } from "preact";
import type { NetworkSummary, Quorum } from "../../api.ts";
import { reported, spaced, whole } from "../format.ts";
import { read, useLoad } from "../load.ts";
import { pathIn } from "../location.ts";
import { Link } from "../parts/link.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Empty, Heading, Panel, Table } from "../parts/panel.tsx";
import { describeShortfall, marginOf, QuorumMeter } from "../parts/quorum-meter.tsx";
import { State } from "../parts/state.tsx";

const POLL_MS = 2_000;
/** These are shown also when they are well. */
const ALWAYS = new Set(["Ready", "Quorate"]);
/** The tones of a condition that is well, or was well in a stale report. */
const UNREMARKABLE = new Set(["good", "unknown"]);
/** In these states the current version is empty because no member runs, not because versions differ. */
const WITHOUT_MEMBERS = new Set([
  "AwaitingGenesis",
  "Creating",
  "Suspending",
  "Suspended",
  "Resuming",
]);

export function versionText({ version, doing }: NetworkSummary): string | undefined {
  if (version === undefined) return undefined;
  const { current, target } = version;
  if (current === target) return target;
  if (current !== "") return `${current} → ${target}`;
  return WITHOUT_MEMBERS.has(doing ?? "") ? target : `mixed → ${target}`;
}

function Conditions({
  network: { conditions, warning },
}: {
  readonly network: NetworkSummary;
}): JSX.Element {
  const shown = conditions.filter(({ type, tone }) => !UNREMARKABLE.has(tone) || ALWAYS.has(type));
  return (
    <ul class="plain">
      {warning !== undefined && (
        <li>
          <State tone="open">Stale</State> <span class="soft">{warning}</span>
        </li>
      )}
      {shown.map(({ type, status, reason, message, tone }) => (
        <li key={type}>
          <State tone={tone}>
            {status === "True"
              ? spaced(type)
              : `${status === "False" ? "Not" : "Unknown if"} ${spaced(type).toLowerCase()}`}
          </State>{" "}
          {tone === "unknown" && <span class="soft">at that time</span>}
          {!UNREMARKABLE.has(tone) && <small>{message || spaced(reason)}</small>}
        </li>
      ))}
    </ul>
  );
}

function quorumText(quorum: Quorum, { conditions }: NetworkSummary): string {
  const { total, signing, unknown, reserve } = quorum;
  const isHalted = conditions.some(({ type, status }) => type === "Quorate" && status === "False");
  if (unknown > 0) return isHalted ? "no margin: no block is decided" : "margin not known";
  const margin = describeShortfall(quorum) ?? `margin ${marginOf(quorum)}`;
  return `${margin}, reserve ${reserve} · ${signing} of ${total} sign`;
}

function Row({ network }: { readonly network: NetworkSummary }): JSX.Element {
  const { id, name, namespace, chainId, profile, quorum, height } = network;
  return (
    <tr>
      <th scope="row" class="whole">
        <Link to={pathIn(id)} class="large">
          {name}
        </Link>
        <small>{[namespace, chainId, profile].filter(Boolean).join(" · ")}</small>
        <small>{reported(network)}</small>
      </th>
      <td class="first">
        <Conditions network={network} />
      </td>
      <td class="quorum first">
        {quorum === undefined || network.doing === "Suspended" ? (
          "–"
        ) : (
          <>
            <QuorumMeter quorum={quorum} />
            <small>{quorumText(quorum, network)}</small>
          </>
        )}
      </td>
      <td class="number key" data-label="height">
        {height === undefined ? "–" : whole(height)}
      </td>
      <td class="version" data-label="version">
        {versionText(network) ?? "–"}
      </td>
    </tr>
  );
}

export function Networks(): JSX.Element {
  const load = useLoad(
    "networks",
    (signal) => read<readonly NetworkSummary[]>(["networks"], signal),
    POLL_MS,
  );
  return (
    <>
      <Heading title="Networks" />
      <Loaded load={load}>
        {(networks) => (
          <Panel
            title="As the operator reports them"
            aside="A halt appears here after about 40 s. Open a network for its live state."
          >
            {networks.length === 0 ? (
              <Empty>
                There is no TimeCoinNetwork here. Apply one, or start the console with another
                --namespace or with --all-namespaces.
              </Empty>
            ) : (
              <Table
                label="Networks"
                columns={["Network", "Conditions", "Quorum", "#Height", "Version"]}
                isWrapped
              >
                {networks.map((network) => (
                  <Row key={network.id} network={network} />
                ))}
              </Table>
            )}
          </Panel>
        )}
      </Loaded>
    </>
  );
}
