// The frame of the page, and which view an address shows. A devnet has neither a list of networks nor experiments.

import { type ComponentChildren, Fragment, type JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { NetworkView } from "../api.ts";
import { Address } from "./explorer/address.tsx";
import { Block } from "./explorer/block.tsx";
import { Genesis } from "./explorer/genesis.tsx";
import { Overview } from "./explorer/overview.tsx";
import { Reference } from "./explorer/reference.tsx";
import { Rules } from "./explorer/rules.tsx";
import { Search, SearchForm } from "./explorer/search.tsx";
import { Transaction } from "./explorer/transaction.tsx";
import { Validators } from "./explorer/validators.tsx";
import { whole } from "./format.ts";
import { type Load, read, useLoad } from "./load.ts";
import { go, pathIn, urlOf, usePath } from "./location.ts";
import { type OpenNetwork, useOpenNetwork } from "./open-network.ts";
import { Link } from "./parts/link.tsx";
import { Loaded } from "./parts/loaded.tsx";
import { Empty, Heading } from "./parts/panel.tsx";
import { Banner } from "./parts/state.tsx";
import { ChainBanner } from "./views/chain-banner.tsx";
import { Consensus } from "./views/consensus.tsx";
import { ExperimentPage, Experiments } from "./views/experiments.tsx";
import { NetworkPage } from "./views/network.tsx";
import { Networks } from "./views/networks.tsx";

interface Source {
  readonly title: string;
  /** The id of its network, if the source is a devnet. */
  readonly devnet: string | undefined;
}

const POLL_MS = 1_000;
const TABS = [
  ["", "Network"],
  ["consensus", "Consensus"],
  ["explorer", "Explorer"],
  ["experiments", "Experiments"],
] as const;

function Missing(): JSX.Element {
  return (
    <>
      <Heading title="No such page" />
      <Empty>
        The console has no view at this address. <Link to={[]}>Go to the start.</Link>
      </Empty>
    </>
  );
}

function explorerPage(open: OpenNetwork, [kind, id]: readonly string[]): JSX.Element {
  if (kind === undefined) return <Overview open={open} />;
  if (kind === "validators") return <Validators open={open} wanted={id} />;
  if (kind === "rules") return <Rules open={open} />;
  if (kind === "genesis") return <Genesis open={open} />;
  if (id === undefined) return <Missing />;
  if (kind === "blocks" && /^(\d{1,15}|[0-9a-f]{64})$/i.test(id))
    return <Block open={open} id={id} />;
  if (kind === "transactions" && /^[0-9a-f]{64}$/i.test(id))
    return <Transaction key={id} open={open} txid={id} />;
  if (kind === "addresses") return <Address key={id} open={open} address={id} />;
  if (kind === "references") return <Reference key={id} open={open} reference={id} />;
  return kind === "search" ? <Search open={open} text={id} /> : <Missing />;
}

function viewAt(open: OpenNetwork, [tab, ...rest]: readonly string[]): JSX.Element {
  const { view } = open;
  if (tab === undefined) return <NetworkPage open={open} />;
  if (tab === "consensus") return <Consensus open={open} />;
  if (tab === "explorer" && view.doing === "Suspended") return <ChainBanner view={view} />;
  if (tab === "explorer") return explorerPage(open, rest);
  if (tab !== "experiments" || view.operator === undefined) return <Missing />;
  return rest[0] === undefined ? (
    <Experiments open={open} />
  ) : (
    <ExperimentPage open={open} name={rest[0]} />
  );
}

function Views({
  view,
  path,
}: {
  readonly view: NetworkView;
  readonly path: readonly string[];
}): JSX.Element {
  const open = useOpenNetwork(view);
  return (
    <Fragment key={open.changes}>
      {open.undoneHeight !== undefined && (
        <Banner tone="open" title="The chain has gone back to an earlier block.">
          Block {whole(open.undoneHeight)}, which this page had seen, is undone, and earlier blocks
          may be too. Their payments are no longer final. The page now shows the present chain.
        </Banner>
      )}
      {viewAt(open, path)}
    </Fragment>
  );
}

interface NetworkProps {
  readonly id: string;
  readonly path: readonly string[];
}

function Watched({
  id,
  path,
  outline,
}: NetworkProps & { readonly outline: Load<NetworkView> }): JSX.Element {
  const load = useLoad(id, (signal) => read<NetworkView>(pathIn(id), signal), POLL_MS);
  return (
    <Loaded load={{ ...outline, ...load }}>{(view) => <Views view={view} path={path} />}</Loaded>
  );
}

/** The members are asked after the first paint, which therefore does not depend on their number or health. */
function OneNetwork({ id, path }: NetworkProps): JSX.Element {
  const outline = useLoad(id, (signal) => read<NetworkView>(pathIn(id, "outline"), signal));
  return outline.data !== undefined ? (
    <Watched id={id} path={path} outline={outline} />
  ) : (
    <>
      {outline.failure !== undefined && <Heading title={id} />}
      <Loaded load={outline}>{() => undefined}</Loaded>
    </>
  );
}

interface FrameProps extends Source {
  readonly id: string | undefined;
  readonly tab: string;
  readonly children: ComponentChildren;
}

function Frame({ title, devnet, id, tab, children }: FrameProps): JSX.Element {
  const tabs = TABS.filter(([name]) => devnet === undefined || name !== "experiments");
  return (
    <>
      <a class="skip" href="#view">
        Skip to the view
      </a>
      <header class="top">
        <div class="bar">
          <Link to={[]} class="brand">
            <img src={urlOf(["files", "icon.svg"])} alt="" width={22} height={22} /> TimeCoin
          </Link>
          <nav aria-label="Views">
            {devnet === undefined && (
              <Link to={[]} isCurrent={id === undefined}>
                Networks
              </Link>
            )}
            {id !== undefined && devnet === undefined && <span class="where">{id}</span>}
            {id !== undefined &&
              tabs.map(([name, label]) => (
                <Link
                  key={name}
                  to={name === "" ? pathIn(id) : pathIn(id, name)}
                  isCurrent={name === tab}
                >
                  {label}
                </Link>
              ))}
          </nav>
          {id !== undefined && <SearchForm id={id} />}
        </div>
      </header>
      <main id="view" tabIndex={-1}>
        {children}
      </main>
      <footer>Read-only view of {title}</footer>
    </>
  );
}

export function App(source: Source): JSX.Element {
  const path = usePath();
  const [first, namespace, name, ...rest] = path;
  const { devnet } = source;
  const isStart = path.length === 0;
  useEffect(() => {
    if (isStart && devnet !== undefined) go(pathIn(devnet), "replace");
  }, [isStart]);
  const id = isStart
    ? devnet
    : first === "networks" && name !== undefined
      ? `${namespace}/${name}`
      : undefined;
  return (
    <Frame {...source} id={id} tab={rest[0] ?? ""}>
      {id !== undefined ? (
        <OneNetwork key={id} id={id} path={rest} />
      ) : isStart ? (
        <Networks />
      ) : (
        <Missing />
      )}
    </Frame>
  );
}
