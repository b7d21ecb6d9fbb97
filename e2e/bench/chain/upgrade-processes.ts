// The part of chain.rules-upgrade with daemons on loopback. Under load, three of four validators move from 0.2.0 to this
// checkout, and vote for rules version 3 with admission by vote. The fourth follows after its exit. Then a fifth joins
// by vote, and its owner withdraws it. Last, the clients of 0.2.0 pay.

import { mkdtempDisposableSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatGenesis } from "@timecoin/protocol/genesis";
import { readKeyFile } from "@timecoin/runtime/local-files";
import type { Rules } from "@timecoin/sdk/rules";
import { formatFailure } from "../../tools/coded-error.ts";
import {
  allReach,
  type LocalNetwork,
  LocalNode,
  TIME_CLI,
  topHeight,
  withNetwork,
} from "../../tools/processes/local-network.ts";
import { waitFor } from "../../tools/wait-for.ts";
import type { Say, SmallRun } from "../benchmark.ts";
import { OfferedLoad } from "../comparison/offered-load.ts";
import { paymentsOn } from "../comparison/timecoin-api.ts";
import { checkOut, linkDependencies, RELEASE_0_2 } from "../earlier-checkout.ts";
import { atLeast, check, exactly, figure } from "../figure.ts";
import { OldClients, timeCli, WAIT_MS } from "./previous-release.ts";

const PLAN = {
  validators: 5,
  accounts: 3,
  rulesVersion: 2,
  emptyBlockIntervalMs: 300,
  minBlockMs: 200,
  setChangesPerEpoch: 2,
} as const;
/** `blocks` pass between two steps. */
const WHOLE = { txPerSec: 100, blocks: 40 };
const SMALL = { txPerSec: 5, blocks: 3 };
type Size = typeof WHOLE;
/** The load is signed for this long, and the steps take less than half of it. */
const LOAD_SECONDS = 480;
const CHAINS = 1_000;

/** By position. The first three are upgraded before the vote, and take the payments. */
const UPGRADED = [0, 1, 2] as const;
const [LATE, CANDIDATE] = [3, 4];
/** It pays for every request, and owns the candidate's bond. */
const PAYER = "requests-key.json";
const RULES_UNSUPPORTED_EXIT = 73;

class Upgrade {
  readonly #network: LocalNetwork;
  /** The same nodes, with the program of 0.2.0. */
  readonly #old: readonly LocalNode[];
  readonly #size: Size;
  readonly #say: Say;
  /** The txids of requests that 0.2.0 lacks. */
  readonly newRequests: string[] = [];

  constructor(network: LocalNetwork, checkout: string, size: Size, say: Say) {
    const entry = join(checkout, "node/src/timed.ts");
    this.#network = network;
    this.#old = network.nodes.map(({ plan }) => new LocalNode(plan, network.directory, { entry }));
    this.#size = size;
    this.#say = say;
  }

  /** The last node is left out of the genesis, and 0.2.0 writes every data directory itself. */
  async begin(): Promise<void> {
    const { genesis, paths, nodes } = this.#network;
    const admissionKey = readKeyFile(paths.accountKey("account-3")).publicKey;
    const validators = genesis.validators.slice(0, CANDIDATE);
    const parameters = { ...genesis.parameters, admissionKey };
    writeFileSync(paths.genesis, formatGenesis({ ...genesis, validators, parameters }));
    for (const node of nodes) rmSync(node.dataDirectory, { recursive: true });
    for (const node of this.#old.slice(0, CANDIDATE)) node.start("--init");
    await allReach(nodes.slice(0, CANDIDATE), 1, WAIT_MS);
  }

  async upgradeThree(): Promise<void> {
    await this.#allSign(4, "0.2.0 runs");
    for (const index of UPGRADED) {
      await this.#oldNode(index).end("SIGTERM");
      this.#network.node(index).start();
      await this.#allSign(4, `node ${index + 1} is upgraded`);
    }
  }

  /** Whether the late node counts the vote, and exits before the first block of the new rules. */
  async vote(): Promise<boolean> {
    const late = this.#oldNode(LATE);
    const change = ["governance", "propose", "--rules-version", "3", "--admission-key", "vote"];
    await this.#request(change, 0);
    await this.#request(change, 1);
    await this.#allSign(4, "two approve version 3");
    const [proposal] = (await late.rpc<Rules>("getrules")).proposals;
    await this.#request(change, 2);
    const hasExited = await this.#exitsBeforeRules(late);
    await this.#allSign(3, "version 3 is active");
    this.#network.node(LATE).start();
    await this.#allSign(4, "the late node is upgraded");
    return proposal?.version === 3 && proposal.approvals.length === 2 && hasExited;
  }

  async approveCandidate(voter: number): Promise<void> {
    const { paths } = this.#network;
    const { name } = this.#network.node(CANDIDATE).plan;
    const keys = [paths.validatorKey(name), paths.nodeKey(name)];
    this.newRequests.push(await this.#request(["validator", "approve", ...keys], voter));
  }

  /** Whether the candidate can register. */
  async register(): Promise<boolean> {
    const nodeKey = this.#network.paths.nodeKey(this.#network.node(CANDIDATE).plan.name);
    return await this.#request(["validator", "register", "--node-key", nodeKey], CANDIDATE).then(
      () => true,
      (error: unknown) => {
        if (!formatFailure(error).includes("VALIDATOR_UNAPPROVED")) throw error;
        return false;
      },
    );
  }

  /** Whether the candidate, which first syncs with 0.2.0 from peers that are past the activation, exits there. */
  async join(): Promise<boolean> {
    const old = this.#oldNode(CANDIDATE);
    old.start("--init");
    const hasExited = await this.#exitsBeforeRules(old);
    const node = this.#network.node(CANDIDATE);
    node.start();
    await this.#network.settle(WAIT_MS);
    await this.#request(["validator", "ready"], CANDIDATE);
    await this.#allSign(5, "the candidate has joined");
    return hasExited;
  }

  /** Whether the candidate leaves, and says so. An approval stays open afterwards. */
  async withdraw(): Promise<boolean> {
    const node = this.#network.node(CANDIDATE);
    const ids = [node, this.#network.node(LATE)].map((one) => this.#network.nodeIdOf(one));
    this.newRequests.push(await this.#request(["validator", "withdraw", ids[0] ?? ""]));
    await this.#allSign(4, "the candidate is withdrawn");
    this.newRequests.push(
      await this.#request(["validator", "vote-out", ids[1] ?? "", "--force"], 0),
    );
    await this.#network.settle(WAIT_MS);
    const { self } = await node.answer();
    return !self.validator && node.log().includes("has left the validator set");
  }

  /** Whether 0.2.0 refuses a database with an open approval for its format, and this checkout finds it whole. */
  async tryGoingBack(): Promise<boolean> {
    const [node, old] = [this.#network.node(LATE), this.#oldNode(LATE)];
    await node.end("SIGTERM");
    const before = node.log().length;
    old.start();
    await this.#exitOf(old);
    node.start();
    await this.#allSign(4, "0.2.0 has refused the database");
    const log = node.log().slice(before);
    return log.includes("STORE_VERSION") && !log.includes("STORE_CORRUPT");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#old.map((node) => node.end("SIGKILL")));
  }

  #oldNode(index: number): LocalNode {
    const node = this.#old[index];
    if (node === undefined) throw new RangeError(`there is no node ${index}`);
    return node;
  }

  /** With this checkout's time-cli. Returns the txid. */
  async #request(args: readonly string[], signer?: number): Promise<string> {
    const { paths, nodes } = this.#network;
    const name = signer === undefined ? undefined : nodes[signer]?.plan.name;
    const key = name === undefined ? [] : ["--validator-key", paths.validatorKey(name)];
    const { txid = "" } = await timeCli(this.#network, TIME_CLI, [...args, ...key, "--key", PAYER]);
    return txid;
  }

  async #allSign(count: number, stage: string): Promise<void> {
    const nodes = this.#network.nodes.slice(0, count);
    const height = (await topHeight(nodes)) + this.#size.blocks;
    await Promise.all(nodes.map((node) => node.waitForSignature(height - 1, WAIT_MS)));
    this.#say(`${stage}: ${count} sign at height ${height}`);
  }

  async #exitOf(node: LocalNode): Promise<number | null> {
    let code: number | null | undefined;
    const ended = node.ended().then((exit) => (code = exit.code));
    await waitFor(`${node.plan.name} exits`, WAIT_MS, async () =>
      code === undefined ? { waiting: "it runs" } : { done: undefined },
    );
    return await ended;
  }

  async #exitsBeforeRules(node: LocalNode): Promise<boolean> {
    const code = await this.#exitOf(node);
    const [, height] = /block (\d+) follows rules version 3/.exec(node.log()) ?? [];
    const first = this.#network.node(0);
    await first.waitForHeight(Number(height ?? 0), WAIT_MS);
    const { active } = await first.rpc<Rules>("getrules");
    const isByVote = active.admitsByVote === true;
    return code === RULES_UNSUPPORTED_EXIT && Number(height) === active.since && isByVote;
  }
}

async function takeSteps(upgrade: Upgrade, clients: OldClients) {
  await clients.prepare(PAYER);
  await upgrade.upgradeThree();
  const hasLateExited = await upgrade.vote();
  await upgrade.approveCandidate(0);
  await upgrade.approveCandidate(1);
  const joinsWithTwo = await upgrade.register();
  await upgrade.approveCandidate(LATE);
  const joinsWithThree = !joinsWithTwo && (await upgrade.register());
  const hasNewExited = await upgrade.join();
  const isWithdrawn = await upgrade.withdraw();
  const isRefused = await upgrade.tryGoingBack();
  const joins = (isTaken: boolean) => check("a validator joins by the vote of a quorum", isTaken);
  const { newRequests } = upgrade;
  return {
    figures: [
      check("0.2.0 counts the vote, exits with 73 and continues", hasLateExited && hasNewExited),
      joins(joinsWithThree),
      check("its owner withdraws it", isWithdrawn),
      check("0.2.0 refuses the new database, which stays whole", isRefused),
      check("a wallet of 0.2.0 pays and proves", await clients.paysByWallet(newRequests.slice(-2))),
      check("the SDK of 0.2.0 pays and proves", await clients.paysBySdk(PAYER, newRequests)),
    ],
    control: { fault: "two approvals of four", figure: joins(joinsWithTwo) },
  };
}

async function underLoad(network: LocalNetwork, size: Size, steps: () => Promise<SmallRun>) {
  const urls = network.rpcUrls.slice(0, UPGRADED.length);
  const load = new OfferedLoad(urls, await paymentsOn(network, urls, CHAINS));
  const { txPerSec } = size;
  load.prepare(txPerSec * LOAD_SECONDS);
  const [{ sent }, run] = await Promise.all([
    load.send({ mode: "even", txPerSec, seconds: LOAD_SECONDS, drainMs: WAIT_MS, turnMs: 50 }),
    steps().finally(() => load.stop()),
  ]);
  const accepted = sent.filter(({ admittedHeight }) => admittedHeight !== undefined);
  const lost = accepted.filter(({ finalHeight }) => finalHeight === undefined);
  const top = await network.settle(WAIT_MS);
  const banning = network.nodes.filter((node) => /PEER_BANNED|broke the protocol/.test(node.log()));
  const figures = [
    figure("payments accepted from 0.2.0 on", accepted.length, atLeast(1)),
    figure("of those, lost", lost.length, exactly(0)),
    figure("forks", (await network.forks(top)).length, exactly(0)),
    figure("nodes that banned a peer", banning.length, exactly(0)),
  ];
  return { ...run, figures: [...figures, ...run.figures] };
}

export async function upgradeProcesses(say: Say, isSmall: boolean): Promise<SmallRun> {
  const size = isSmall ? SMALL : WHOLE;
  using checkout = mkdtempDisposableSync(join(tmpdir(), "timecoin-older-"));
  await checkOut(checkout.path, RELEASE_0_2);
  linkDependencies(checkout.path);
  return await withNetwork(PLAN, async (network) => {
    await using upgrade = new Upgrade(network, checkout.path, size, say);
    await upgrade.begin();
    const clients = new OldClients(network, checkout.path);
    return await underLoad(network, size, () => takeSteps(upgrade, clients));
  });
}
