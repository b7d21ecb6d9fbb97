// The frames of all views: the heading of a page, panels, tables and lists of facts.

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";

interface Parent {
  readonly children: ComponentChildren;
}

/** The first page keeps the browser's own focus. */
let hasShownPage = false;

/** Names the tab too, and takes the focus, so that a keyboard or a screen reader starts at the new view. */
export function Heading({
  title,
  children,
}: Partial<Parent> & { readonly title: string }): JSX.Element {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = `${title} · TimeCoin console`;
    // A link beside the heading, such as that to the next block, can be pressed again.
    const isBeside = heading.current?.parentElement?.contains(document.activeElement) === true;
    if (hasShownPage && !isBeside) heading.current?.focus({ preventScroll: true });
    hasShownPage = true;
  }, [title]);
  return (
    <div class="heading">
      <h1 tabIndex={-1} ref={heading}>
        {title}
      </h1>
      {children}
    </div>
  );
}

export function Panel({
  title,
  aside,
  children,
}: Parent & { readonly title: string; readonly aside?: ComponentChildren }): JSX.Element {
  return (
    <section class="panel" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {aside !== undefined && <div class="aside">{aside}</div>}
      </header>
      {children}
    </section>
  );
}

/** A keyboard can reach it, and so scroll it. */
export const Scroll = ({ label, children }: Parent & { readonly label: string }): JSX.Element => (
  <div class="scroll" role="group" aria-label={label} tabIndex={0}>
    {children}
  </div>
);

/**
 * @param columns a name that begins with # is that of a column of numbers.
 * @param isWrapped on a narrow screen, a row wraps instead of scrolling. Its header and its cell of class `key` come
 * first, and the other cells follow, each after its `data-label`.
 */
export function Table({
  label,
  columns,
  isWrapped,
  children,
}: Parent & {
  readonly label: string;
  readonly columns: readonly (string | false)[];
  readonly isWrapped?: boolean;
}): JSX.Element {
  return (
    <Scroll label={label}>
      <table class={isWrapped ? "wrapped" : undefined}>
        <thead>
          <tr>
            {columns.map(
              (name) =>
                name && (
                  <th key={name} scope="col" class={name.startsWith("#") ? "number" : undefined}>
                    {name.replace("#", "")}
                  </th>
                ),
            )}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </Scroll>
  );
}

export const Empty = ({ children }: Parent): JSX.Element => <p class="empty">{children}</p>;

/** A row without a value is left out. */
export function Facts({
  rows,
}: {
  readonly rows: readonly (readonly [name: string, value: ComponentChildren])[];
}): JSX.Element {
  return (
    <dl class="facts">
      {rows.map(
        ([name, value]) =>
          value !== undefined &&
          value !== false && (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ),
      )}
    </dl>
  );
}
