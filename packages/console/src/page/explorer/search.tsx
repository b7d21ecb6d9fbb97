// Finds what a text names: the genesis, a height, a block hash, a transaction id, an address, a reference or a validator.

import { plainHex } from "@timecoin/protocol/types/user-text";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { unlessMissing } from "../chain.ts";
import { useLoad } from "../load.ts";
import { go, type Path, pathIn } from "../location.ts";
import type { OpenNetwork } from "../open-network.ts";
import { Loaded } from "../parts/loaded.tsx";
import { Empty } from "../parts/panel.tsx";
import { type InNetwork, PageHeading } from "./links.tsx";

export function SearchForm({ id }: { readonly id: string }): JSX.Element {
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const input = (event.currentTarget as HTMLFormElement).querySelector("input");
    const text = input?.value.trim() ?? "";
    // A browser would resolve dots as a path.
    if (text !== "") go(pathIn(id, "explorer", "search", /[^.]/.test(text) ? text : ` ${text}`));
    if (input) input.value = "";
  };
  return (
    <form role="search" onSubmit={submit}>
      <input
        type="search"
        aria-label="Search the chain"
        placeholder="Height, hash, address or reference"
        maxLength={200}
        spellcheck={false}
        autocomplete="off"
      />
    </form>
  );
}

/** Null if it names nothing. */
async function find({ chain, view, nameOf }: OpenNetwork, text: string): Promise<Path | null> {
  const hash = plainHex(text);
  if (text === "0" || text.toLowerCase() === "genesis") return ["genesis"];
  if (/^[0-9a-f]{64}$/.test(hash)) {
    if (hash === (await chain.network()).genesisHash) return ["genesis"];
    if (await unlessMissing(chain.call("getblock", { block: hash }))) return ["blocks", hash];
    if (await unlessMissing(chain.call("gettransaction", { txid: hash })))
      return ["transactions", hash];
    const { members } = await chain.call("getvalidators", {});
    if (members.some(({ publicKey }) => publicKey === hash)) return ["validators", hash];
    // That page shows the member's reason, which for a pruned chain is not that nothing exists.
    const { baseHeight } = await chain.call("getblockchaininfo", {});
    return baseHeight > 1 ? ["transactions", hash] : null;
  }
  // A reference may be written as a UUID.
  if (/^[0-9a-f]{32}$/.test(hash.replaceAll("-", "")))
    return ["references", hash.replaceAll("-", "")];
  if (/^(\d[, ]?){1,15}$/.test(text)) return ["blocks", text.replaceAll(/\D/g, "")];
  const key = view.members.find(({ name, publicKey = "" }) =>
    [name, nameOf(publicKey)].includes(text.toLowerCase()),
  )?.publicKey;
  if (key !== undefined) return ["validators", key];
  return text.startsWith("TIME") ? ["addresses", text] : null;
}

export function Search({ open, text }: InNetwork & { readonly text: string }): JSX.Element {
  const load = useLoad(text, () => find(open, text.trim()));
  useEffect(() => {
    if (load.data) go(open.to("explorer", ...load.data), "replace");
  }, [load.data]);
  return (
    <>
      <PageHeading open={open} title="Search" />
      <Loaded load={load}>
        {(found) =>
          found === null && (
            <Empty>
              Nothing is known as <code>{text}</code>. Search for a height, a block hash, a
              transaction id, an address, a reference, or a validator's name or key. A hash or id
              needs all its 64 digits. Only one member was asked, so a payment may be pending at
              another.
            </Empty>
          )
        }
      </Loaded>
    </>
  );
}
