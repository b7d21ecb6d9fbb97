// A command for the reader's terminal. The console never runs it.

import type { JSX } from "preact";
import { useCopy } from "./copy.tsx";

export function Command({ text }: { readonly text: string }): JSX.Element {
  const [outcome, copy] = useCopy(text);
  return (
    <div class="command">
      <code>
        {/* A line breaks between arguments, not at the hyphen of a flag. */}
        {text.split(/(?<= )/).map((word, index) => (
          <span key={index}>{word}</span>
        ))}
      </code>
      <button type="button" onClick={copy}>
        {outcome || "Copy"}
      </button>
    </div>
  );
}
