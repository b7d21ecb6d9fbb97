// Links to what the explorer can show, and the heading of its main pages.

import type { JSX } from "preact";
import { shortened, whole } from "../format.ts";
import type { OpenNetwork } from "../open-network.ts";
import { Link } from "../parts/link.tsx";
import { Heading } from "../parts/panel.tsx";

export interface InNetwork {
  readonly open: OpenNetwork;
}

export const BlockLink = ({
  open,
  height,
}: InNetwork & { readonly height: number }): JSX.Element =>
  height === 0 ? (
    <span>genesis</span>
  ) : (
    <Link to={open.to("explorer", "blocks", height)}>{whole(height)}</Link>
  );

export const TransactionLink = ({
  open,
  txid,
}: InNetwork & { readonly txid: string }): JSX.Element => (
  <Link to={open.to("explorer", "transactions", txid)} class="code whole" title={txid}>
    {shortened(txid)}
  </Link>
);

export const AddressLink = ({
  open,
  address,
  isWhole,
}: InNetwork & { readonly address: string; readonly isWhole?: boolean }): JSX.Element => (
  <Link to={open.to("explorer", "addresses", address)} class="code whole" title={address}>
    {isWhole ? address : shortened(address)}
  </Link>
);

/** The first, and how many more. */
export function Addresses({
  open,
  addresses,
}: InNetwork & { readonly addresses: readonly string[] }): JSX.Element {
  const [first, ...others] = new Set(addresses);
  return (
    <span class="whole">
      {first === undefined ? "–" : <AddressLink open={open} address={first} />}{" "}
      {others.length > 0 && <span class="soft">+{others.length}</span>}
    </span>
  );
}

const PAGES = [
  ["", "Blocks"],
  ["validators", "Validators"],
  ["rules", "Rules"],
] as const;

export function ExplorerHeading({
  open,
  page,
}: InNetwork & { readonly page: (typeof PAGES)[number][0] }): JSX.Element {
  return (
    <Heading title="Explorer">
      <span class="soft">{open.view.chainId}</span>
      <nav class="switch end" aria-label="Explorer">
        {PAGES.map(([name, label]) => (
          <Link
            key={name}
            to={name === "" ? open.to("explorer") : open.to("explorer", name)}
            isCurrent={name === page}
          >
            {label}
          </Link>
        ))}
      </nav>
    </Heading>
  );
}
