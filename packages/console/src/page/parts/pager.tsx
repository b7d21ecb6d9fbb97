// Steps through a list that is longer than one page.

import type { JSX } from "preact";
import { whole } from "../format.ts";

interface Props {
  readonly start: number;
  readonly pageSize: number;
  readonly total: number;
  readonly onChange: (start: number) => void;
}

interface ButtonProps {
  readonly isOff: boolean;
  readonly onPress: () => void;
  readonly children: string;
}

/** Unlike a disabled button, it keeps the focus on the last page. */
export const PageButton = ({ isOff, onPress, children }: ButtonProps): JSX.Element => (
  <button type="button" aria-disabled={isOff} onClick={isOff ? undefined : onPress}>
    {children}
  </button>
);

export function Pager({ start, pageSize, total, onChange }: Props): JSX.Element {
  const end = Math.min(start + pageSize, total);
  return (
    <span class="pager">
      <span>
        {whole(start + 1)} to {whole(end)} of {whole(total)}
      </span>
      <PageButton isOff={start === 0} onPress={() => onChange(start - pageSize)}>
        Previous
      </PageButton>
      <PageButton isOff={end === total} onPress={() => onChange(end)}>
        Next
      </PageButton>
    </span>
  );
}
