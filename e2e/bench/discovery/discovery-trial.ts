// The steps of net.discovery. This program runs in the router's namespace, and prints its figures as JSON.
// Five validators know only the address of the first. Once that one is lost, a block needs all others, also the one
// behind NAT. That validator advertises its private address, which no peer can reach.

import { parseArgs } from "node:util";
import { reportFailure } from "../../../tools/programs/command-line.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import {
  allReach,
  type LocalNetwork,
  type LocalNode,
  topHeight,
  withNetwork,
} from "../../harness/processes/local-network.ts";
import { Payments } from "../../harness/processes/payments.ts";
import type { Measurement } from "../benchmark.ts";
import { total } from "../comparison/total.ts";
import { atLeast, atMost, exactly, type Figure, figure, timed } from "../figure.ts";
import { addressIn, type Subnet, Subnets } from "./subnets.ts";

/** Of each validator. */
const SUBNETS: readonly Subnet[] = ["east", "east", "west", "west", "private"];
const NAT_ADDRESSES = ["203.0.113.1", "203.0.113.2"] as const;
/** A node closes a silent link after two minutes. */
const WAIT_MS = 300_000;
const POLL_MS = 500;

interface Peer {
  readonly inbound: boolean;
  readonly linkIp?: string;
}

const pairsOf = ({ length }: readonly LocalNode[]): number => (length * (length - 1)) / 2;
const peersOf = (nodes: readonly LocalNode[]): Promise<Peer[][]> =>
  Promise.all(nodes.map((node) => node.rpc<Peer[]>("getpeerinfo")));

/** A link that only one end knows counts half. */
const linksOf = async (nodes: readonly LocalNode[]): Promise<number> =>
  total((await peersOf(nodes)).map(({ length }) => length)) / 2;

async function untilLinks(nodes: readonly LocalNode[], wanted: number): Promise<void> {
  const poll = async () => {
    const links = await linksOf(nodes);
    return links === wanted ? { done: undefined } : { waiting: `${links} links` };
  };
  await waitFor(`${wanted} links`, WAIT_MS, poll, POLL_MS);
}

/** The time until every two nodes have a link, and each node has signed a new block. */
async function recovery(event: string, nodes: readonly LocalNode[]): Promise<Figure> {
  console.error(`after ${event}: waiting for all links and signatures`);
  const startMs = performance.now();
  await untilLinks(nodes, pairsOf(nodes));
  const height = await topHeight(nodes);
  await Promise.all(nodes.map((node) => node.waitForSignature(height + 1, WAIT_MS, POLL_MS)));
  const seconds = (performance.now() - startMs) / 1_000;
  return timed(`all are linked and sign after ${event}`, seconds, atMost(60), "s");
}

async function natFigure(name: string, nodes: readonly LocalNode[], ip: string): Promise<Figure> {
  const links = (await peersOf(nodes)).flat().filter((peer) => peer.inbound && peer.linkIp === ip);
  return figure(name, links.length, exactly(nodes.length - 1));
}

async function placeNodes(network: LocalNetwork, subnets: Subnets): Promise<void> {
  const first = network.node(0);
  const bootstrap = `${network.nodeIdOf(first)}@${first.plan.host}:${first.plan.p2pPort}`;
  for (const [index, subnet] of SUBNETS.entries()) {
    const node = network.node(index);
    await subnets.addAddress(subnet, node.plan.host);
    node.launchWith(subnets.launcher(subnet));
    const peers = node === first ? [] : [bootstrap];
    node.editConfig("p2p", (p2p) => ({ ...p2p, peers, clusterRanges: [] }));
  }
}

async function paymentFigure(network: LocalNetwork, node: LocalNode): Promise<Figure> {
  const payments = new Payments(network, () => [node], 0);
  // Each account completes the payment that it has begun.
  await payments.stop();
  return figure("final payments from behind NAT", payments.final, atLeast(1));
}

async function trial(network: LocalNetwork, subnets: Subnets): Promise<Measurement> {
  const [rest, behindNat] = [network.nodes.slice(1), network.node(SUBNETS.indexOf("private"))];
  await placeNodes(network, subnets);
  await subnets.setNatAddress(NAT_ADDRESSES[0]);
  network.startAll();
  const figures = [await recovery("the start", network.nodes)];
  figures.push(await natFigure("links through NAT", network.nodes, NAT_ADDRESSES[0]));

  await network.node(0).end("SIGKILL");
  figures.push(await recovery("the loss of the bootstrap node", rest));

  await behindNat.end("SIGKILL");
  behindNat.start();
  figures.push(await recovery("a crash behind NAT", rest));

  console.error("partitioned: waiting until the links between the subnets have closed");
  await subnets.partition();
  const cutMs = performance.now();
  // The two validators in the west keep their link.
  await untilLinks(rest, 1);
  figures.push(
    timed("length of the partition", (performance.now() - cutMs) / 1_000, undefined, "s"),
  );
  await subnets.setNatAddress(NAT_ADDRESSES[1]);
  await subnets.heal();
  figures.push(await recovery("the partition", rest));
  figures.push(await natFigure("links through the new NAT address", rest, NAT_ADDRESSES[1]));

  figures.push(
    await paymentFigure(network, behindNat),
    figure("links at the end", await linksOf(rest), exactly(pairsOf(rest))),
  );
  const top = await topHeight(rest);
  await allReach(rest, top, WAIT_MS);
  figures.push(figure("forks", (await network.forks(top, rest)).length, exactly(0)));
  return { figures };
}

async function main(): Promise<number> {
  const options = { entry: { type: "string" } } as const;
  const { entry } = parseArgs({ options }).values;
  using subnets = new Subnets();
  await subnets.create();
  const hosts = SUBNETS.map((subnet, index) => addressIn(subnet, 10 + index));
  const plan = { validators: hosts.length, hosts, entry };
  console.log(JSON.stringify(await withNetwork(plan, (network) => trial(network, subnets))));
  return 0;
}

process.exitCode = await main().catch(reportFailure);
