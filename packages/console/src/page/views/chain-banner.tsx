// Says in one sentence whether the chain decides blocks, and who is missing.

import type { JSX } from "preact";
import { type Consortium, isStopped, type MemberView, type NetworkView } from "../../api.ts";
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
  const away = members.filter(
    ({ position, state }) => position === undefined && state !== "Checking",
  );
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

/** The chain is stopped, or no member responds. False while the members are still being asked. */
export const isInTrouble = ({ chain, members }: NetworkView): boolean =>
  chain === undefined ? members.every(({ state }) => state !== "Checking") : isStopped(chain);

export function ChainBanner({
  view: { chain, members, consortium, doing },
}: {
  readonly view: NetworkView;
}): JSX.Element {
  if (doing === "AwaitingGenesis")
    return (
      <Banner tone="open" title="The network awaits its genesis.">
        No member runs until then.
      </Banner>
    );
  if (members.length === 0) return <Banner tone="open" title="The network has no members yet." />;
  if (chain === undefined) {
    if (members.some(({ state }) => state === "Checking"))
      return <Banner tone="busy" title="Asking the members…" />;
    return members.every(({ state }) => state === "Suspended") ? (
      <Banner tone="open" title="The network is suspended." />
    ) : (
      <Banner tone="bad" title="No member responds.">
        So the console knows nothing about the chain. {commonReason(members)}
      </Banner>
    );
  }
  const { height, ageMs, isHalted, quorum } = chain;
  const away = awayText(members);
  const margin = marginOf(quorum);
  if (isHalted && consortium !== undefined)
    // The last certificates name partners that may have failed since.
    return (
      <Banner tone="bad" title={`Halted: height ${whole(height + 1)} is not decided.`}>
        No block for {duration(ageMs)}. Too few validators sign, or the members of{" "}
        {consortium.party} are cut off from their partners. {away}
      </Banner>
    );
  const missing = [away, silentText(consortium)].filter(Boolean).join(" ");
  if (isStopped(chain)) {
    const title = isHalted
      ? `Halted: height ${whole(height + 1)} is not decided.`
      : "Too few validators respond and sign.";
    return (
      <Banner tone="bad" title={title}>
        {isHalted && `No block for ${duration(ageMs)}. `}
        {quorum.signing} of {plural(quorum.total, "validator")} can sign, and a block needs{" "}
        {quorum.needed}. {missing}
      </Banner>
    );
  }
  return (
    <Banner tone={missing === "" ? toneOf(quorum) : "open"} title="Deciding blocks.">
      {margin === 0
        ? "The loss of one more validator would halt the chain."
        : `The chain survives the loss of ${plural(margin, "more validator")}.`}{" "}
      {missing}
    </Banner>
  );
}
