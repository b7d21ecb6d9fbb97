// Which validators signed a block.

import type { JSX } from "preact";
import { type Chain, unlessMissing } from "../chain.ts";
import { plural } from "../format.ts";
import { useLoad } from "../load.ts";
import { Link } from "../parts/link.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Empty, Facts, Panel } from "../parts/panel.tsx";
import type { InNetwork } from "./links.tsx";
import type { FoundBlock } from "./payments-table.tsx";

interface Signer {
  readonly publicKey: string;
  readonly hasSigned: boolean;
}

/** Empty if the member no longer knows the validators of that height. */
async function signersOf(chain: Chain, block: FoundBlock): Promise<readonly Signer[]> {
  const { toHex } = await import("../sdk.ts");
  const { signed, validatorsHash } = block;
  const own = await unlessMissing(chain.lightBlock(block.height));
  const light = own ?? (await chain.lightBlock(await chain.call("getblockcount", {})));
  // The newest block has the same validators, unless they have changed since.
  if (own === undefined && toHex(light.header.validatorsHash) !== validatorsHash) return [];
  return light.validators.map(({ publicKey }, index) => ({
    publicKey: toHex(publicKey),
    hasSigned: signed[index] === "1" || own?.certificate.signers[index] === true,
  }));
}

function Names({
  open,
  signers,
}: InNetwork & { readonly signers: readonly Signer[] }): JSX.Element {
  const named = signers
    .map(({ publicKey }) => ({ publicKey, name: open.nameOf(publicKey) }))
    .toSorted((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
  return (
    <span class="names">
      {named.map(({ publicKey, name }) => (
        <Link key={publicKey} to={open.to("explorer", "validators", publicKey)}>
          {name}
        </Link>
      ))}
    </span>
  );
}

export function Signers({ open, block }: InNetwork & { readonly block: FoundBlock }): JSX.Element {
  const load = useLoad(block.hash, () => signersOf(open.chain, block));
  // The newest blocks also have the signatures that later blocks brought, as in the Consensus view.
  const recent = open.recent.data?.blocks.find(({ hash }) => hash === block.hash);
  const { signed = [], missing = [] } = Object.groupBy(load.data ?? [], ({ hasSigned }, index) =>
    hasSigned || recent?.signed[index] === true ? "signed" : "missing",
  );
  const { signers, validators } = block.certificate;
  const count = `${Math.max(signers, signed.length)} of ${plural(validators, "validator")}`;
  return (
    <Panel title="Signers" aside={count}>
      <Loaded load={load}>
        {(all) =>
          all.length === 0 ? (
            <Empty>The member no longer knows the validators of this height.</Empty>
          ) : (
            <Facts
              rows={[
                ["Signed", <Names open={open} signers={signed} />],
                ["Missing or late", missing.length > 0 && <Names open={open} signers={missing} />],
              ]}
            />
          )
        }
      </Loaded>
    </Panel>
  );
}
