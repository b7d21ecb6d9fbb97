// Says in one sentence whether the chain decides blocks, and who is missing.

import type { JSX } from "preact";
import type { ChainView, Consortium, MemberView, NetworkView } from "../../api.ts";
import { duration, plural, some, whole } from "../format.ts";
import { marginOf, toneOf } from "../parts/quorum-meter.tsx";
import { Banner } from "../parts/state.tsx";

/** The reason that most members give, if they do. */
function commonReason(members: readonly MemberView[]): string {
  const [detail] =
    [...Map.groupBy(members, (member) => member.detail)].find(
      ([, same]) => 2 * same.length > members.length,
    ) ?? [];
  return detail ? `The reason: ${detail}.` : "";
}

/** Who is missing, and whether on purpose. */
function awayText(members: readonly MemberView[]): string {
  const away = members.filter(({ position }) => position === undefined);
  const sentences = [...Map.groupBy(away, ({ state }) => state)].map(([state, same]) => {
    const names = some(same.map(({ name }) => name));
    return state === "No response" ? `No response from ${names}.` : `${state}: ${names}.`;
  });
  return sentences.join(" ");
}

function silentText(consortium: Consortium | undefined): string {
  const silent = (consortium?.parties ?? []).filter(
    ({ kind, validators, signing = validators }) => kind !== "Own" && signing < validators,
  );
  return silent.length === 0
    ? ""
    : `Parties with silent validators: ${some(silent.map(({ name }) => name))}.`;
}

/** The chain is not known to decide blocks. False while no member has had the time to respond. */
export const isInTrouble = ({ chain, members }: NetworkView): boolean =>
  chain === undefined
    ? members.every(({ state }) => state !== "Checking")
    : chain.state !== "Deciding";

/** What is known of the validators while no block is decided. */
function readinessText({ quorum, parts }: ChainView): string {
  const { total, needed, signing, unknown } = quorum;
  const ready = `${signing} of ${plural(total, "validator")} can sign`;
  if (parts !== undefined) {
    const names = some(parts.map((part) => `(${some(part)})`));
    const split = `No link works between these groups: ${names}.`;
    // Other links may be cut too, and not yet known as silent.
    if (signing === 0 || signing >= needed) return split;
    return `${split} At most ${ready} together, and a block needs ${needed}.`;
  }
  if (unknown > 0) return `${ready}, ${unknown} more may, and a block needs ${needed}.`;
  return signing < needed
    ? `${ready}, and a block needs ${needed}.`
    : `${signing} of ${plural(total, "validator")} respond, but their votes form no quorum.`;
}

function SilentBanner({ members }: Pick<NetworkView, "members">): JSX.Element {
  const states = new Set(members.map(({ state }) => state));
  if (states.has("Checking")) return <Banner tone="unknown" title="Asking the members…" />;
  const only = states.size === 1 ? members[0]?.state : undefined;
  if (only === "Suspended") return <Banner tone="open" title="The network is suspended." />;
  if (only === "Starting" || only === "Restarting")
    return (
      <Banner tone="busy" title={`The network is ${only.toLowerCase()}.`}>
        No member responds yet. {commonReason(members)}
      </Banner>
    );
  return (
    <Banner tone="bad" title="No member responds.">
      So the console knows nothing about the chain. {commonReason(members)}
    </Banner>
  );
}

function StateBanner({
  view: { members, consortium },
  chain,
}: {
  readonly view: NetworkView;
  readonly chain: ChainView;
}): JSX.Element {
  const { height, state, ageMs, quorum } = chain;
  const away = awayText(members);
  if (state === "Unknown")
    return (
      <Banner tone="unknown" title="Not known yet whether blocks are decided.">
        {ageMs === undefined ? "The newest block's time is being read." : readinessText(chain)}{" "}
        {away}
      </Banner>
    );
  if (state === "NotStarted")
    return (
      <Banner tone="open" title="The chain has no block yet.">
        {readinessText(chain)} {away}
      </Banner>
    );
  if (state === "Halted")
    return (
      <Banner tone="bad" title={`Halted: height ${whole(height + 1)} is not decided.`}>
        No block for {duration(ageMs ?? 0)}. {readinessText(chain)}{" "}
        {consortium && `The members of ${consortium.party} may be cut off from their partners. `}
        {away}
      </Banner>
    );
  const missing = [away, silentText(consortium)].filter(Boolean).join(" ");
  if (state === "NoQuorum")
    return (
      <Banner tone="bad" title="Too few validators respond and sign.">
        {readinessText(chain)} {missing}
      </Banner>
    );
  const margin = marginOf(quorum);
  return (
    <Banner tone={missing === "" ? toneOf(quorum) : "open"} title="Deciding blocks.">
      {margin === 0
        ? `The loss of one more validator ${quorum.unknown > 0 ? "could" : "would"} halt the chain.`
        : `The chain survives the loss of ${plural(margin, "more validator")}.`}{" "}
      {missing}
    </Banner>
  );
}

export function ChainBanner({ view }: { readonly view: NetworkView }): JSX.Element {
  const { chain, members, doing } = view;
  if (doing === "AwaitingGenesis")
    return (
      <Banner tone="open" title="The network awaits its genesis.">
        No member runs until then.
      </Banner>
    );
  if (members.length === 0) return <Banner tone="open" title="The network has no members yet." />;
  return chain ? <StateBanner view={view} chain={chain} /> : <SilentBanner members={members} />;
}
