// Whether a party or its validator is this network's, a partner's, or neither.

import type { JSX } from "preact";
import type { Party } from "../../api.ts";

const KINDS: Readonly<Record<Party["kind"], string>> = {
  Own: "this party",
  Partner: "partner",
  Unlisted: "not listed",
};

export const PartyTag = ({ kind }: Pick<Party, "kind">): JSX.Element => (
  <span class="tag">{KINDS[kind]}</span>
);
