// Links to what the explorer can show, and the headings of its pages.

import type { ComponentChildren, JSX } from "preact";
import { ago, dateTime, shortened, whole } from "../format.ts";
import type { OpenNetwork } from "../open-network.ts";
import { Copyable } from "../parts/copy.tsx";
import { Link } from "../parts/link.tsx";
import { Heading } from "../parts/panel.tsx";
import { ChainBanner, isInTrouble } from "../views/chain-banner.tsx";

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
  <Copyable name="transaction id" text={txid}>
    <Link to={open.to("explorer", "transactions", txid)} class="code" title={txid}>
      {shortened(txid)}
    </Link>
  </Copyable>
);

export const AddressLink = ({
  open,
  address,
  isWhole,
}: InNetwork & { readonly address: string; readonly isWhole?: boolean }): JSX.Element => (
  <Copyable name="address" text={address} isWhole={isWhole}>
    <Link to={open.to("explorer", "addresses", address)} class="code" title={address}>
      {isWhole ? address : shortened(address)}
    </Link>
  </Copyable>
);

export const ReferenceLink = ({
  open,
  reference,
  isWhole,
}: InNetwork & { readonly reference: string; readonly isWhole?: boolean }): JSX.Element => (
  <Copyable name="reference" text={reference} isWhole={isWhole}>
    <Link to={open.to("explorer", "references", reference)} class="code" title={reference}>
      {isWhole ? reference : shortened(reference)}
    </Link>
  </Copyable>
);

/** The first reference of a payment, and how many more. */
export function References({
  open,
  references,
}: InNetwork & { readonly references: readonly string[] }): JSX.Element | null {
  const [first, ...others] = new Set(references);
  return first === undefined ? null : (
    <div class="whole">
      <span class="soft">reference </span>
      <ReferenceLink open={open} reference={first} />{" "}
      {others.length > 0 && <span class="soft">+{others.length}</span>}
    </div>
  );
}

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

export const BlockTime = ({ timeMs }: { readonly timeMs: number }): JSX.Element => (
  <>
    <span class="whole">{dateTime(timeMs)}</span> <span class="soft whole">· {ago(timeMs)}</span>
  </>
);

/** Every page of the explorer begins with it, so none looks normal while the chain is halted. */
export const PageHeading = ({
  open: { view },
  title,
  children,
}: InNetwork & { readonly title: string; readonly children?: ComponentChildren }): JSX.Element => (
  <>
    <Heading title={title}>{children}</Heading>
    {isInTrouble(view) && <ChainBanner view={view} />}
  </>
);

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
    <PageHeading open={open} title="Explorer">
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
    </PageHeading>
  );
}
