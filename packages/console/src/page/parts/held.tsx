// Holds a changing list still while the keyboard is on one of its rows. So Enter opens what has the focus, and the row
// does not leave the list with it.

import type { ComponentChildren, JSX } from "preact";
import { useRef } from "preact/hooks";

interface Props<T> {
  readonly items: readonly T[];
  readonly children: (items: readonly T[]) => ComponentChildren;
}

export function Held<T>({ items, children }: Props<T>): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const shown = useRef(items);
  // A click on a copy button leaves the focus there, and must not hold the list.
  const isHeld = box.current?.matches(":has(a:focus, button:focus-visible)") === true;
  if (!isHeld) shown.current = [...items];
  return (
    <div ref={box}>
      {children(shown.current)}
      {isHeld && <small>Paused while a row has the focus.</small>}
    </div>
  );
}
