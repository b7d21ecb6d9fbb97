// What happens to the chain of cluster.consortium, one method for each event. The parties use only the blocks of
// docs/guides/kubernetes/upgrading.md and the pages in docs/guides/consortium.

import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { Methods } from "@timecoin/sdk";
import { deleteCluster } from "../../../tools/cluster/cluster.ts";
import { POD } from "../../../tools/network/consortium-tutorial.ts";
import { blocksOf } from "../../../tools/network/guides.ts";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import type { KubeGateway } from "../../harness/network/kube-gateway.ts";
import { dialedBy } from "../../harness/network/pod-sockets.ts";
import { atLeast, atMost, check, exactly, type Figure, figure, timed } from "../figure.ts";
import { gapDuring } from "./consortium-load.ts";
import type { Party } from "./consortium-party.ts";
import { untilEqual, WAIT_MS } from "./steps.ts";

const MEMBERSHIP = "consortium-membership";
const MOVED_PORT = "30050";
const NEWCOMER_PORT = "30060";
/** A Bronze bond, and fees. */
const NEWCOMER_FUNDS = "1100";

/** A request that the chain allows is in a block long before this many have passed. */
const TRIAL_BLOCKS = 20;

const [ENTRY = "", PREVIEW = "", ADMIT = "", JOIN = ""] = blocksOf(MEMBERSHIP, "Join", 4);
const VOTE_OUT = blocksOf("guides/production/vote-out.md", "In a consortium", 3);
const [MOVE = "", FOLLOW_MOVE = ""] = blocksOf("consortium-peers", "Move an address", 2);

export interface Parties {
  /** Pays, and is the first to approve. */
  readonly north: Party;
  readonly east: Party;
  readonly south: Party;
  /** Moves, is frozen, and is lost. */
  readonly west: Party;
  /** Joins, and is voted out. */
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
      gapFigure("gap while frozen", gap),
      timed("thawed, until it signs", caughtUp, undefined, "s"),
    ];
  }

  /** The fifth party tries with north's approval alone, and joins once the others have approved too. */
  async join(): Promise<readonly Figure[]> {
    const { north, east, south, west, fifth } = this.#parties;
    const admit = (party: Party) => party.run(PREVIEW + ADMIT, { PARTY: fifth.name });
    await fifth.tutorial.installOperators();
    await fifth.tutorial.applyNetworks({ PORT: NEWCOMER_PORT });
    await fifth.run(ENTRY);
    await admit(north);
    await east.run('time-cli send "$TREASURY" "$AMOUNT" --key east-wallet.json -r "$URL"', {
      TREASURY: fifth.validator().owner,
      AMOUNT: NEWCOMER_FUNDS,
      URL: this.#gateway.rpcUrl,
    });
    await fifth.run(JOIN, { INVITATION: `invitation-${north.name}.json` });
    await this.#untilApproved("admit", [north]);
    const refusal = async () => (await fifth.network.condition("ScaleRefused"))?.reason;
    await untilEqual("fifth lacks nothing but approvals", refusal, "AwaitingAdmission");
    await this.#letBlocksPass();
    const isKeptOut = (await this.#memberOf(fifth)) === undefined;
    await Promise.all([east, south, west].map(admit));
    await this.#untilSigns(fifth, await this.#height());
    await fifth.network.waitForCondition("Ready", "True", WAIT_MS);
    await untilAllCount([...this.#founders, fifth]);
    return [
      check("kept out with one approval", isKeptOut),
      figure("validators after the join", (await this.#voters()).length, exactly(5)),
    ];
  }

  /** West's cluster is deleted. The quorum of five is four, so all the others must vote west out. */
  async loseCluster(): Promise<readonly Figure[]> {
    const { west, fifth } = this.#parties;
    const remaining = [...this.#partners, fifth];
    let removed = Number.NaN;
    const gap = await gapDuring(this.#gateway, async () => {
      await deleteCluster(west.tutorial.cluster.name);
      removed = await secondsOf(async () => {
        await Promise.all(remaining.map((party) => voteOut(party, west)));
        await untilEqual("all but west vote", () => this.#voters(), keysOf(remaining));
      });
    });
    await untilAllCount(remaining);
    return [
      gapFigure("gap after the deletion", gap),
      timed("deleted, until it is removed", removed, undefined, "s"),
    ];
  }

  /**
   * The founders vote the fifth party out, whose operator and validator keep running. That leaves the three validators
   * of minValidators. The removal may have to wait for the next epoch, because west has just left.
   */
  async evict(): Promise<readonly Figure[]> {
    const { north, east, south, fifth } = this.#parties;
    const lives = await fifth.network.lives();
    const vote = (party: Party) => voteOut(party, fifth);
    await Promise.all([north, east].map(vote));
    await this.#untilApproved("remove", [north, east]);
    await this.#letBlocksPass();
    // Two approvals of four have not removed it, and its own operator has added none.
    await this.#untilApproved("remove", [north, east]);
    await this.#untilSigns(fifth, await this.#height());
    const gap = await gapDuring(this.#gateway, async () => {
      await vote(south);
      await untilEqual("three founders vote", () => this.#voters(), keysOf(this.#partners));
    });
    const risk = async () => (await fifth.network.condition("MembershipAtRisk"))?.reason;
    await untilEqual("fifth's operator reports the removal", risk, "VotedOut");
    await untilAllCount(this.#partners);
    return [
      check("voted out while it runs", isDeepStrictEqual(await fifth.network.lives(), lives)),
      figure("validators after the vote", (await this.#voters()).length, exactly(3)),
      gapFigure("gap while it is voted out", gap),
    ];
  }

  /** Waits until exactly these parties approve the only open change of the members. */
  async #untilApproved(kind: "admit" | "remove", parties: readonly Party[]): Promise<void> {
    const open = async () => {
      const rules = await this.#gateway.rpc<Methods["getrules"]["result"]>("getrules");
      return rules.memberProposals?.map((proposal) => ({
        kind: proposal.kind,
        by: proposal.approvals.map(({ publicKey }) => publicKey).toSorted(),
      }));
    };
    const names = parties.map(({ name }) => name).join(" and ");
    await untilEqual(`only ${names} vote to ${kind}`, open, [{ kind, by: keysOf(parties) }]);
  }

  async #letBlocksPass(): Promise<void> {
    const last = (await this.#height()) + TRIAL_BLOCKS;
    await untilEqual(`block ${last} is final`, async () => (await this.#height()) >= last, true);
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

const keysOf = (parties: readonly Party[]): readonly string[] =>
  parties.map((party) => party.validator().publicKey).toSorted();

/** The command asks first if a party would have a third, or if validators seem silent. `--yes` is the answer. */
function voteOut(party: Party, target: Party): Promise<string> {
  const [preview, vote = "", status] = VOTE_OUT;
  return party.run(`${preview}${vote.trimEnd()} --yes\n${status}`, { TARGET: target.name });
}

/** Waits until each operator counts one validator for each party. The plugin computes the shares from that status. */
async function untilAllCount(parties: readonly Party[]): Promise<void> {
  for (const { name, network } of parties) {
    const total = async () => {
      const quorum = (await network.object())?.status?.["quorum"];
      return (quorum as { readonly total?: number } | undefined)?.total;
    };
    await untilEqual(`${name} counts ${parties.length} validators`, total, parties.length);
  }
}

async function untilLinked({ name, network }: Party, wanted: string): Promise<void> {
  const probe = async () => {
    const addresses = await dialedBy(network.kube, POD);
    return addresses.includes(wanted) ? { done: undefined } : { waiting: addresses.join() };
  };
  await waitFor(`${name} has a link to ${wanted}`, WAIT_MS, probe, 1_000);
}
