// A command for the reader's terminal. The console never runs it.

import type { JSX } from "preact";
import { useState } from "preact/hooks";

export function Command({ text }: { readonly text: string }): JSX.Element {
  const [outcome, setOutcome] = useState({ text: "", label: "" });
  const copy = (): void => {
    navigator.clipboard.writeText(text).then(
      () => setOutcome({ text, label: "Copied" }),
      () => setOutcome({ text, label: "Not allowed" }),
    );
  };
  return (
    <div class="command">
      <code>
        {/* A line breaks between arguments, not at the hyphen of a flag. */}
        {text.split(/(?<= )/).map((word, index) => (
          <span key={index}>{word}</span>
        ))}
      </code>
      <button type="button" onClick={copy}>
        {outcome.text === text ? outcome.label : "Copy"}
      </button>
    </div>
  );
}
