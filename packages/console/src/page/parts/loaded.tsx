// Shows data that is loading, has failed, is stale or is there.

import type { ComponentChildren, JSX } from "preact";
import { dateTime } from "../format.ts";
import type { Failure, Load } from "../load.ts";
import { Banner } from "./state.tsx";

export const sentence = (text: string): string =>
  text.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase()).replace(/([^.!?])$/, "$1.");

export const Failed = ({
  failure: { code, message, action },
}: {
  readonly failure: Failure;
}): JSX.Element => (
  <Banner tone="bad" title={code.endsWith("NOT_FOUND") ? "Not found." : "Could not load this."}>
    {sentence(message)} {code !== "RPC_NOT_FOUND" && <span class="soft">{action}</span>}
  </Banner>
);

interface Props<T> {
  readonly load: Load<T>;
  readonly children: (data: T) => ComponentChildren;
}

export function Loaded<T>({
  load: { data, failure, loadedAtMs = 0 },
  children,
}: Props<T>): JSX.Element {
  if (data === undefined) {
    return failure === undefined ? (
      <p class="empty loading" role="status">
        Loading…
      </p>
    ) : (
      <Failed failure={failure} />
    );
  }
  return (
    <div class={failure === undefined ? "loaded" : "loaded stale"}>
      {failure !== undefined && (
        <Banner tone="open" title="Stale.">
          This is as of {dateTime(loadedAtMs)}. {sentence(failure.message)} Trying again.{" "}
          <span class="soft">{failure.action}</span>
        </Banner>
      )}
      {children(data)}
    </div>
  );
}
