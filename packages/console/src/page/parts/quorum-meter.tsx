// One mark for each validator: filled if it signs, empty if not. A gap follows the quorum, and a line under the marks
// after it shows the reserve.

import type { JSX } from "preact";
import type { Quorum, Tone } from "../../api.ts";

export const marginOf = ({ signing, needed }: Quorum): number => signing - needed;

/** For a margin below 0. */
export const shortfallOf = (quorum: Quorum): string => `${-marginOf(quorum)} short of a quorum`;

export function toneOf(quorum: Quorum): Tone {
  const margin = marginOf(quorum);
  return margin < 0 ? "bad" : margin < Math.max(1, quorum.reserve ?? 0) ? "open" : "good";
}

export function QuorumMeter({
  quorum,
  isHalted,
}: {
  readonly quorum: Quorum;
  readonly isHalted?: boolean | undefined;
}): JSX.Element {
  const { total, needed, signing, reserve = 0 } = quorum;
  const marks = Array.from({ length: Math.min(total, 256) }, (_, index) => {
    const isReserve = index >= needed && index < needed + reserve;
    return (
      <i
        key={index}
        class={`${index < signing ? "on" : "off"}${index === needed - 1 ? " last" : ""}${isReserve ? " reserve" : ""}`}
      />
    );
  });
  return (
    <div
      class={`meter ${isHalted ? "bad" : toneOf(quorum)}${total > 24 ? " dense" : ""}`}
      role="img"
      aria-label={`${signing} of ${total} validators sign, and ${needed} are needed`}
    >
      {marks}
    </div>
  );
}
