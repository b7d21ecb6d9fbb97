// The genesis, which has a hash and the height 0, but is no block.

import type { JSX } from "preact";
import { useLoad } from "../load.ts";
import { Copyable } from "../parts/copy.tsx";
import { Loaded } from "../parts/loaded.tsx";
import { Facts, Panel } from "../parts/panel.tsx";
import { BlockLink, type InNetwork, PageHeading } from "./links.tsx";

export function Genesis({ open }: InNetwork): JSX.Element {
  const load = useLoad("genesis", () => open.chain.call("getblockchaininfo", {}));
  return (
    <>
      <PageHeading open={open} title="Genesis" />
      <Loaded load={load}>
        {({ genesisHash, chainId, profile, blocks, baseHeight }) => (
          <Panel title="Summary">
            <Facts
              rows={[
                ["Genesis hash", <Copyable name="genesis hash" text={genesisHash} isWhole />],
                ["Chain", chainId],
                ["Profile", profile],
                ["Oldest kept block", blocks > 0 && <BlockLink open={open} height={baseHeight} />],
              ]}
            />
          </Panel>
        )}
      </Loaded>
    </>
  );
}
