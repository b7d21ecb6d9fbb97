// cluster.consortium: four parties found a chain by docs/guides/consortium/consortium-tutorial.md, each on its own kind
// cluster, and consortium-events.ts then happens to it under load. Links go from pod to node port over kind's Docker
// network. The clusters are deleted at the end, unless KEEP_CLUSTERS is set.

import { disposableFolder } from "../../../tools/cluster/cache.ts";
import { deleteCluster, ensureCluster } from "../../../tools/cluster/cluster.ts";
import { FOUNDERS } from "../../../tools/network/consortium-tutorial.ts";
import { installWithoutOperator } from "../../../tools/network/operator-release.ts";
import { nodeImage, operatorImage } from "../../../tools/network/product-images.ts";
import { Progress } from "../../../tools/programs/progress.ts";
import { variantSpec } from "../../harness/network/image-variants.ts";
import { KubeGateway } from "../../harness/network/kube-gateway.ts";
import type { Benchmark, Measurement, Say } from "../benchmark.ts";
import { describeFigure, type Figure } from "../figure.ts";
import { ConsortiumEvents, type Parties } from "./consortium-events.ts";
import { TX_PER_SEC, underLoad } from "./consortium-load.ts";
import { Party } from "./consortium-party.ts";
import { demandKind } from "./steps.ts";

const FROZEN_MS = 120_000;

const clusterOf = (party: string): string => `timecoin-${party}`;

/** Prints the status of every party. */
class Reports {
  /** Those that exist so far. */
  readonly parties: Party[] = [];
  readonly #say: Say;

  constructor(say: Say) {
    this.#say = say;
  }

  async print(): Promise<void> {
    for (const text of await Promise.all(this.parties.map((party) => party.report())))
      this.#say(text);
  }

  /** Prints if `work` fails, while the clusters still exist. */
  async onFailure<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      await this.print();
      throw error;
    }
  }
}

/** Creates the clusters one after another, and founds the chain. Returns the tag of the next image too. */
async function found(folder: string, progress: Progress, reports: Reports) {
  const next = variantSpec("next");
  const images = [nodeImage().spec, operatorImage().spec, next];
  const create = async (name: string): Promise<Party> => {
    const cluster = await ensureCluster({ name: clusterOf(name), yes: true, progress, images });
    await installWithoutOperator(cluster, progress);
    await cluster.loadImage(next.image);
    const party = new Party(name, cluster, folder);
    reports.parties.push(party);
    await party.removeLeftovers();
    await party.tutorial.installOperators();
    await party.tutorial.applyNetworks();
    return party;
  };
  const [north, east, south, west] = [
    await create("north"),
    await create("east"),
    await create("south"),
    await create("west"),
  ];
  const fifth = new Party("fifth", east.tutorial.cluster, folder);
  reports.parties.push(fifth);
  await fifth.removeLeftovers();
  const tutorials = [north, east, south, west].map(({ tutorial }) => tutorial);
  await progress.step("consortium", "founding the chain", async () => {
    for (const tutorial of tutorials) await tutorial.publishEntries();
    await north.tutorial.assemble();
    for (const tutorial of tutorials) await tutorial.accept();
    for (const tutorial of tutorials) await tutorial.waitForChain();
  });
  const parties: Parties = { north, east, south, west, fifth };
  return { parties, tag: next.image.slice(next.image.lastIndexOf(":") + 1) };
}

async function measure(say: Say): Promise<Measurement> {
  demandKind("this benchmark creates, freezes and deletes kind clusters");
  const progress = new Progress();
  using folder = disposableFolder("consortium");
  await using cleanup = new AsyncDisposableStack();
  for (const name of process.env["KEEP_CLUSTERS"] ? [] : FOUNDERS)
    cleanup.defer(async () => void (await deleteCluster(clusterOf(name), progress)));
  const reports = new Reports(say);
  const { parties, tag } = await reports.onFailure(() => found(folder.path, progress, reports));
  const open = async ({ network }: Party) =>
    cleanup.adopt(await KubeGateway.open(network), (gateway) => gateway.close());
  return await reports.onFailure(async () => {
    const { north, east, south } = parties;
    const entries = [await open(north), await open(east), await open(south)] as const;
    const events = new ConsortiumEvents(parties, entries[0]);
    const steps = {
      "all four upgrade": () => events.upgrade(tag),
      "west moves its address": () => events.move(),
      "west is frozen": () => events.freeze(FROZEN_MS),
      "a fifth party joins by vote": () => events.join(),
      "west is deleted, and the others vote it out": () => events.loseCluster(),
      "the fifth party is voted out against its will": () => events.evict(),
    };
    const figures = await underLoad(north, entries, async () => {
      const all: Figure[] = [];
      for (const [what, step] of Object.entries(steps)) {
        const taken = await progress.step("consortium", what, step);
        say(taken.map(describeFigure).join("; "));
        if (taken.some(({ isMet }) => !isMet)) await reports.print();
        all.push(...taken);
      }
      return all;
    });
    return { figures };
  });
}

export const CLUSTER_CONSORTIUM: Benchmark = {
  name: "cluster.consortium",
  target:
    "no gap over 5 s, no payment lost, no restart for a new address, and only a quorum admits or removes a validator",
  what: `four parties on four kind clusters, at ${TX_PER_SEC} payments a second: all upgrade at once, an address moves, a cluster is frozen for 2 minutes, a fifth party joins by vote, a cluster is deleted and its validator voted out, and a running validator is voted out against its will`,
  measure,
};
