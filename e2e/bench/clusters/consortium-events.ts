// What happens to the chain of cluster.consortium, one method for each event. The parties use only the blocks of
// docs/guides/kubernetes/upgrading.md and the pages in docs/guides/consortium.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { deleteCluster } from "../../tools/cluster/cluster.ts";
import { POD } from "../../tools/network/consortium-tutorial.ts";
import { blocksOf } from "../../tools/network/guides.ts";
import type { KubeGateway } from "../../tools/network/kube-gateway.ts";
import { dialedBy } from "../../tools/network/pod-sockets.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Control } from "../benchmark.ts";
import { atLeast, atMost, check, exactly, type Figure, figure, timed } from "../figure.ts";
import { gapDuring } from "./consortium-load.ts";
import type { Party } from "./consortium-party.ts";
import { untilEqual, WAIT_MS } from "./steps.ts";

const MEMBERSHIP = "consortium-membership";
const MOVED_PORT = "30050";
const NEWCOMER_PORT = "30060";
/** A Bronze bond, and fees. */
const NEWCOMER_FUNDS = "1100";
const FROZEN_GAP = "gap while frozen";

const [ENTRY = "", ADMIT = "", ADD_PARTNER = "", JOIN = ""] = blocksOf(MEMBERSHIP, "Join", 4);
const [MOVE = "", FOLLOW_MOVE = ""] = blocksOf("consortium-peers", "Move an address", 2);

export interface Parties {
  /** Admits validators. */
  readonly north: Party;
  readonly east: Party;
  readonly south: Party;
  /** Moves, is frozen, and is lost. */
  readonly west: Party;
  readonly fifth: Party;
}

const gapFigure = (name: string, seconds: number): Figure => timed(name, seconds, atMost(5), "s");

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return (performance.now() - startMs) / 1_000;
}

export class ConsortiumEvents {
  readonly #parties: Parties;
  readonly #founders: readonly Party[];
  /** The founders other than west. */
  readonly #partners: readonly Party[];
  /** North's node. */
  readonly #gateway: KubeGateway;

  constructor(parties: Parties, gateway: KubeGateway) {
    const { north, east, south, west } = parties;
    this.#parties = parties;
    this.#partners = [north, east, south];
    this.#founders = [...this.#partners, west];
    this.#gateway = gateway;
  }

  /** All founders ask for the image at the same moment. */
  async upgrade(tag: string): Promise<readonly Figure[]> {
    const commands = blocksOf("upgrading", "Upgrade").join("");
    const gap = await gapDuring(this.#gateway, () =>
      Promise.all(this.#founders.map((party) => party.run(commands, { TAG: tag }))),
    );
    let upgraded = 0;
    for (const { network } of this.#founders) {
      const { reason, message } = (await network.condition("Progressing")) ?? {};
      if (reason !== "Complete") throw new Error(`${network.kube.namespace}: ${message}`);
      const [pod] = await network.pods();
      const [container] = (pod?.spec?.["containers"] ?? []) as readonly { image: string }[];
      if (container?.image.includes(`:${tag}`)) upgraded++;
    }
    return [
      figure("upgraded validators", upgraded, exactly(4)),
      gapFigure("gap in the upgrade", gap),
    ];
  }

  /** West moves to another port, and its partners list the new address. */
  async move(): Promise<readonly Figure[]> {
    const { west } = this.#parties;
    const lives = () => Promise.all(this.#founders.map(({ network }) => network.lives()));
    const port = async () => (await west.address()).replace(/^.*:/, "");
    const [before, oldPort] = [await lives(), await port()];
    await west.run(MOVE, { PORT: MOVED_PORT });
    await untilEqual("west lists its new port", port, MOVED_PORT);
    rmSync(join(west.tutorial.folder, `${west.name}.json`));
    await west.run(ENTRY);
    await Promise.all(this.#partners.map((party) => party.run(FOLLOW_MOVE, { PARTY: west.name })));
    // Open links would outlive the move. All founders began with this port, so west cannot dial its partners either.
    await west.withoutPort(oldPort, async () => {
      const address = await west.address();
      await Promise.all(this.#partners.map((party) => untilLinked(party, address)));
      await this.#untilSigns(west, await this.#height());
    });
    for (const { network } of this.#founders) await network.waitForRest(WAIT_MS);
    return [check("moved without a restart", isDeepStrictEqual(await lives(), before))];
  }

  /** West's whole cluster is frozen. Nobody acts after the thaw. */
  async freeze(frozenMs: number): Promise<readonly Figure[]> {
    const { west } = this.#parties;
    let [missed, caughtUp] = [Number.NaN, Number.NaN];
    const gap = await gapDuring(this.#gateway, async () => {
      const top = await west.frozenDuring(async () => {
        await sleep(frozenMs);
        const height = await this.#height();
        missed = height - ((await this.#memberOf(west))?.lastSigned ?? Number.NaN);
        return height;
      });
      caughtUp = await secondsOf(() => this.#untilSigns(west, top));
    });
    await west.network.waitForCondition("Ready", "True", WAIT_MS);
    return [
      timed("blocks missed while frozen", missed, atLeast(10)),
      gapFigure(FROZEN_GAP, gap),
      timed("thawed, until it signs", caughtUp, undefined, "s"),
    ];
  }

  /** The control of the small form: two clusters of four are more than the chain can spare. */
  async freezeTwo(): Promise<Control> {
    const { south, west } = this.#parties;
    const gap = await gapDuring(this.#gateway, () =>
      south.frozenDuring(() => west.frozenDuring(() => sleep(7_000))),
    );
    for (const { network } of [south, west]) await network.waitForSigning(POD, WAIT_MS);
    return { fault: "two frozen clusters", figure: gapFigure(FROZEN_GAP, gap) };
  }

  async join(): Promise<readonly Figure[]> {
    const { north, east, south, west, fifth } = this.#parties;
    const newcomer = { PARTY: fifth.name };
    await fifth.tutorial.installOperators();
    await fifth.tutorial.applyNetworks({ PORT: NEWCOMER_PORT });
    await fifth.run(ENTRY);
    await north.run(ADMIT, newcomer);
    await Promise.all([east, south, west].map((party) => party.run(ADD_PARTNER, newcomer)));
    await east.run('time-cli send "$TREASURY" "$AMOUNT" --key east-wallet.json -r "$URL"', {
      TREASURY: fifth.validator().owner,
      AMOUNT: NEWCOMER_FUNDS,
      URL: this.#gateway.rpcUrl,
    });
    await fifth.run(JOIN);
    await this.#untilSigns(fifth, await this.#height());
    await fifth.network.waitForCondition("Ready", "True", WAIT_MS);
    return [figure("validators after the join", (await this.#voters()).length, exactly(5))];
  }

  /** West's cluster is deleted, and the others vote for a short silence. */
  async loseCluster(): Promise<readonly Figure[]> {
    const { west, fifth } = this.#parties;
    const remaining = [...this.#partners, fifth];
    const vote = blocksOf("consortium-lost-party", "Remove a lost party").join("");
    const keys = remaining.map((party) => party.validator().publicKey).toSorted();
    let removed = Number.NaN;
    const gap = await gapDuring(this.#gateway, async () => {
      await deleteCluster(west.tutorial.cluster.name);
      removed = await secondsOf(async () => {
        await Promise.all(remaining.map((party) => party.run(vote)));
        await untilEqual("all but west vote", () => this.#voters(), keys);
      });
    });
    for (const { name, network } of remaining) {
      const total = async () => {
        const quorum = (await network.object())?.status?.["quorum"];
        return (quorum as { readonly total?: number } | undefined)?.total;
      };
      await untilEqual(`${name} counts four validators`, total, 4);
    }
    return [
      gapFigure("gap after the deletion", gap),
      timed("deleted, until it is removed", removed, undefined, "s"),
    ];
  }

  async #height(): Promise<number> {
    return await this.#gateway.rpc<number>("getblockcount");
  }

  async #memberOf(party: Party) {
    const key = party.validator().publicKey;
    return (await this.#members()).find(({ publicKey }) => publicKey === key);
  }

  async #members() {
    type Member = { publicKey: string; state: string; lastSigned?: number };
    return (await this.#gateway.rpc<{ members: readonly Member[] }>("getvalidators")).members;
  }

  /** The keys that vote, sorted. */
  async #voters(): Promise<readonly string[]> {
    const voting = (await this.#members()).filter(({ state }) => /active|leaving/.test(state));
    return voting.map(({ publicKey }) => publicKey).toSorted();
  }

  /** Waits until north's chain has a signature of the party above this height. */
  async #untilSigns(party: Party, height: number): Promise<void> {
    const probe = async () => {
      const own = await this.#memberOf(party);
      const isSigning = own?.state === "active" && (own.lastSigned ?? 0) > height;
      return isSigning ? { done: undefined } : { waiting: JSON.stringify(own ?? "no validator") };
    };
    await waitFor(`${party.name} signs above ${height}`, WAIT_MS, probe, 500);
  }
}

async function untilLinked({ name, network }: Party, wanted: string): Promise<void> {
  const probe = async () => {
    const addresses = await dialedBy(network.kube, POD);
    return addresses.includes(wanted) ? { done: undefined } : { waiting: addresses.join() };
  };
  await waitFor(`${name} has a link to ${wanted}`, WAIT_MS, probe, 1_000);
}
