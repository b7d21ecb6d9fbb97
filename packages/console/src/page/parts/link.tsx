// A link to another view. It is a real one, so it also opens in a new tab.

import type { ComponentChildren, JSX } from "preact";
import { go, type Path, urlOf } from "../location.ts";

interface Props {
  readonly to: Path;
  readonly children: ComponentChildren;
  readonly class?: string;
  readonly isCurrent?: boolean;
  readonly title?: string;
}

export function Link({ to, children, isCurrent, ...rest }: Props): JSX.Element {
  const follow = (event: MouseEvent): void => {
    if (event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey)
      return;
    event.preventDefault();
    go(to);
  };
  return (
    <a href={urlOf(to)} onClick={follow} aria-current={isCurrent ? "page" : undefined} {...rest}>
      {children}
    </a>
  );
}
