// The networks of a cluster, as their operator reports them.

import type { JSX } from "preact";
import type { NetworkSummary } from "../../api.ts";
import { spaced, whole } from "../format.ts";
import { read, useLoad } from "../load.ts";
import { pathIn } from "../location.ts";
import { Link } from "../parts/link.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Empty, Heading, Panel, Table } from "../parts/panel.tsx";
import { marginOf, QuorumMeter, shortfallOf } from "../parts/quorum-meter.tsx";
import { State } from "../parts/state.tsx";

const POLL_MS = 2_000;
/** These are shown also when they are well. */
const ALWAYS = new Set(["Ready", "Quorate"]);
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
  const shown = conditions.filter(({ type, tone }) => tone !== "good" || ALWAYS.has(type));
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
          {tone !== "good" && <small>{message || spaced(reason)}</small>}
        </li>
      ))}
    </ul>
  );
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
            <small>
              {marginOf(quorum) < 0 ? shortfallOf(quorum) : `margin ${marginOf(quorum)}`}, reserve{" "}
              {quorum.reserve} · {quorum.signing} of {quorum.total} sign
            </small>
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
          <Panel title="As the operator reports them">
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
