// One mark for each validator: filled if it signs, outlined if that is not known, and flat if it does not. A gap follows the quorum, and a line under the marks
// after it shows the reserve.

import type { JSX } from "preact";
import type { ChainState, Quorum, Tone } from "../../api.ts";

export const marginOf = ({ signing, needed }: Quorum): number => signing - needed;

/** Undefined unless the validators are too few even if all unknown ones sign. */
export function describeShortfall(quorum: Quorum): string | undefined {
  const short = -marginOf(quorum) - quorum.unknown;
  if (short <= 0) return undefined;
  return `${quorum.unknown > 0 ? "at least " : ""}${short} short of a quorum`;
}

export function toneOf(quorum: Quorum): Tone {
  const margin = marginOf(quorum);
  if (margin < 0) return margin + quorum.unknown < 0 ? "bad" : "unknown";
  return margin < Math.max(1, quorum.reserve ?? 0) ? "open" : "good";
}

const STATE_TONES: Readonly<Partial<Record<ChainState, Tone>>> = {
  Halted: "bad",
  NotStarted: "open",
  Unknown: "unknown",
};

export function QuorumMeter({
  quorum,
  state = "Deciding",
}: {
  readonly quorum: Quorum;
  readonly state?: ChainState;
}): JSX.Element {
  const { total, needed, signing, unknown, reserve = 0 } = quorum;
  const marks = Array.from({ length: Math.min(total, 256) }, (_, index) => {
    const isReserve = index >= needed && index < needed + reserve;
    return (
      <i
        key={index}
        class={`${index < signing ? "on" : index < signing + unknown ? "maybe" : "off"}${index === needed - 1 ? " last" : ""}${isReserve ? " reserve" : ""}`}
      />
    );
  });
  return (
    <div
      class={`meter ${STATE_TONES[state] ?? toneOf(quorum)}${total > 24 ? " dense" : ""}`}
      role="img"
      aria-label={`${signing} of ${total} validators are known to sign, and ${needed} are needed`}
    >
      {marks}
    </div>
  );
}
