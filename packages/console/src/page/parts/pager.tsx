// Steps through a list that is longer than one page.

import type { JSX } from "preact";
import { whole } from "../format.ts";

interface Props {
  readonly start: number;
  readonly pageSize: number;
  readonly total: number;
  readonly onChange: (start: number) => void;
}

export function Pager({ start, pageSize, total, onChange }: Props): JSX.Element {
  const end = Math.min(start + pageSize, total);
  return (
    <span class="pager">
      <span>
        {whole(start + 1)} to {whole(end)} of {whole(total)}
      </span>
      <button type="button" disabled={start === 0} onClick={() => onChange(start - pageSize)}>
        Previous
      </button>
      <button type="button" disabled={end === total} onClick={() => onChange(end)}>
        Next
      </button>
    </span>
  );
}
