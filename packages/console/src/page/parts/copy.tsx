// Buttons that copy a text whole, and a hash with such a button.

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { shortened } from "../format.ts";

const SHOWN_MS = 2_000;
const SHAPES = {
  "": "M5.5 5.5h8v8h-8zM10.5 5.5v-3h-8v8h3",
  Copied: "M3 8.5l3.5 3.5L13 4.5",
  "Not copied": "M4 4l8 8M12 4l-8 8",
} as const;
type Outcome = keyof typeof SHAPES;

function copyBySelection(text: string): boolean {
  const focused = document.activeElement as HTMLElement | null;
  const field = document.createElement("textarea");
  Object.assign(field, { value: text, readOnly: true, className: "unseen" });
  document.body.append(field);
  field.select();
  // oxlint-disable-next-line no-deprecated -- nothing replaces it on a page that is served over plain HTTP
  const isCopied = document.execCommand("copy");
  field.remove();
  focused?.focus({ preventScroll: true });
  return isCopied;
}

/** Browsers offer navigator.clipboard only over HTTPS and on loopback, and may refuse it there too. */
async function toClipboard(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return copyBySelection(text);
  }
}

/** The outcome is empty before a copy, and again a moment after it. */
export function useCopy(text: string): readonly [outcome: Outcome, copy: () => void] {
  const [last, setLast] = useState<{ text: string; isCopied: boolean } | undefined>(undefined);
  useEffect(() => {
    if (last === undefined) return undefined;
    const timer = setTimeout(() => setLast(undefined), SHOWN_MS);
    return () => clearTimeout(timer);
  }, [last]);
  const copy = (): void => void toClipboard(text).then((isCopied) => setLast({ text, isCopied }));
  return [last?.text !== text ? "" : last.isCopied ? "Copied" : "Not copied", copy];
}

interface Props {
  readonly text: string;
  /** What the text is, such as "block hash". */
  readonly name: string;
  /** Show all of it, on several lines if needed. */
  readonly isWhole?: boolean | undefined;
  /** Shown in place of the text. */
  readonly children?: ComponentChildren;
}

export function Copyable({ text, name, isWhole, children }: Props): JSX.Element {
  const [outcome, copy] = useCopy(text);
  return (
    <span class={isWhole ? "copyable" : "copyable whole"}>
      {children ?? (
        <span class="code" title={isWhole ? undefined : text}>
          {isWhole ? text : shortened(text)}
        </span>
      )}
      <button
        type="button"
        class={outcome === "" ? "copy" : outcome === "Copied" ? "copy good" : "copy bad"}
        aria-label={`Copy ${name} ${shortened(text)}`}
        title={outcome || `Copy ${name}`}
        onClick={copy}
      >
        <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
          <path d={SHAPES[outcome]} />
        </svg>
      </button>
      <span class="unseen" aria-live="polite">
        {outcome}
      </span>
    </span>
  );
}
