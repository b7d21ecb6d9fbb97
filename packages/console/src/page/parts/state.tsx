// A state as a shape, a colour and words, so that colour is never the only sign.

import type { ComponentChildren, JSX } from "preact";
import type { Tone } from "../../api.ts";

const SHAPES: Readonly<Record<Tone, string>> = {
  good: "M14.5 8a6.5 6.5 0 1 1-13 0 6.5 6.5 0 0 1 13 0M5.2 8.2l2 2 3.6-4.2",
  busy: "M14.5 8a6.5 6.5 0 1 1-13 0 6.5 6.5 0 0 1 13 0M8 4.6V8l2.4 1.5",
  open: "M8 1.8l6.8 12H1.2zM8 6.3v3.2M8 11.7v.01",
  bad: "M5.3 1.5h5.4l3.8 3.8v5.4l-3.8 3.8H5.3l-3.8-3.8V5.3zM5.8 5.8l4.4 4.4M10.2 5.8l-4.4 4.4",
  unknown:
    "M14.5 8a6.5 6.5 0 1 1-13 0 6.5 6.5 0 0 1 13 0M6.2 6.4a1.8 1.8 0 1 1 1.8 1.8v.9M8 11.3v.01",
};

export const Icon = ({ tone }: { readonly tone: Tone }): JSX.Element => (
  <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
    <path d={SHAPES[tone]} />
  </svg>
);

interface Props {
  readonly tone: Tone;
  readonly children: ComponentChildren;
}

export const State = ({ tone, children }: Props): JSX.Element => (
  <span class={`state ${tone}`}>
    <Icon tone={tone} />
    {children}
  </span>
);

export function Banner({
  tone,
  title,
  children,
}: Partial<Props> & { readonly tone: Tone; readonly title: string }): JSX.Element {
  return (
    <div class={`banner ${tone}`}>
      <Icon tone={tone} />
      <div>
        {/* Only the title is announced, because the rest changes every second. */}
        <strong role="status">{title}</strong> {children}
      </div>
    </div>
  );
}
