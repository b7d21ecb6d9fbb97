// CometBFT's network as the trials see it, with its kvstore or with the ledger application. It waits after each block:
// unless a trial names that pause, the one that gives the wanted interval is measured first.

import { setTimeout as sleep } from "node:timers/promises";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { metricSum } from "@timecoin/runtime/pure/prometheus-text";
import {
  CometbftNetwork,
  type CometbftNode,
  type CometbftPlan,
} from "../../harness/processes/cometbft/cometbft-network.ts";
import {
  CALM,
  LEDGER,
  onDemand,
  paced,
  type Settings,
} from "../../harness/processes/cometbft/settings.ts";
import {
  type Application,
  blocksOf,
  type Chain,
  type Conditions,
  type Contender,
  type DecidedBlock,
  intervalMsOf,
  mostPaymentsPerSec,
  reach,
} from "./chain.ts";
import { cometbftApi } from "./cometbft-api.ts";
import { observerOf } from "./json-post.ts";
import { ledgerGenesis } from "./ledger-vectors.ts";
import { fundedPayments } from "./signed-payments.ts";
import { total } from "./total.ts";

const START_MS = 300_000;
/** Its timeouts start again at each height, so one slow block that funds the load has no effect on the run. */
const SPLIT_BLOCKS = 1;

async function heightOf(node: CometbftNode): Promise<number> {
  type Reply = { readonly sync_info: { readonly latest_block_height: string } };
  return Number((await node.ask<Reply>("status")).sync_info.latest_block_height);
}

async function blockOf(node: CometbftNode, height: number): Promise<DecidedBlock> {
  type Reply = { readonly signed_header: { readonly header: { readonly time: string } } };
  const { header } = (await node.ask<Reply>(`commit?height=${height}`)).signed_header;
  return { timeMs: Date.parse(header.time) };
}

interface Program {
  readonly path: string;
  readonly application: Application;
}

async function chainOf({ path, application }: Program, plan: CometbftPlan): Promise<Chain> {
  const genesis = application === "ledger" ? ledgerGenesis(1) : undefined;
  const network = await CometbftNetwork.create(
    path,
    genesis === undefined
      ? plan
      : { ...plan, settings: { ...plan.settings, ...LEDGER }, appState: genesis.appState },
  );
  const rpcUrls = network.nodes.map((node) => rpcUrlOf(node.plan));
  const [first] = network.nodes;
  if (first === undefined) throw new Error("a network has nodes");
  const api = cometbftApi(observerOf(rpcUrlOf(first.plan)));
  const sentBy = async (node: CometbftNode): Promise<number> =>
    metricSum(await node.metrics(), "cometbft_p2p_peer_send_bytes_total");
  return {
    nodes: network.nodes,
    rpcUrls,
    height: () => heightOf(first),
    block: (height) => blockOf(first, height),
    async transactions(chains) {
      if (genesis === undefined) throw new Error("the kvstore takes no payments");
      const funds = { ...genesis, api, rpcUrls };
      return await fundedPayments(funds, chains, { splitBlocks: SPLIT_BLOCKS });
    },
    sentBytes: async () => total(await Promise.all(network.nodes.map(sentBy))),
    remove: () => network.remove(),
  };
}

/** Heights whose interval shows how long CometBFT takes besides its pause. */
const CALIBRATED = { from: 3, to: 10 };

/** From this number of nodes on, few links for each are cheaper and faster. */
const SPARSE_VALIDATORS = 10;
const DIALLED = 3;

/** The links and waits with which it is cheapest and fastest. */
function tuned(validators: number, settings: Settings): CometbftPlan {
  if (validators < SPARSE_VALIDATORS) return { validators, settings };
  return {
    validators,
    settings: { ...settings, ...CALM, "p2p.pex": false },
    dialled: DIALLED,
  };
}

/** The pause after a block that gives this interval. */
async function pauseFor(program: Program, validators: number, blockMs: number): Promise<number> {
  const chain = await chainOf(program, tuned(validators, paced(blockMs)));
  try {
    for (const node of chain.nodes) node.start();
    await reach(chain, CALIBRATED.to, START_MS);
    // The newest block may not have its certificate yet.
    await sleep(blockMs);
    const blocks = await blocksOf(chain, CALIBRATED.from, CALIBRATED.to);
    return Math.max(1, Math.round(2 * blockMs - intervalMsOf(blocks)));
  } finally {
    await chain.remove();
  }
}

/** @param path of the program that has this application. */
export function cometbft(path: string, application: Application): Contender {
  const program = { path, application };
  /** By validators and interval: measured once. */
  const pauses = new Map<string, Promise<number>>();
  const planOf = async ({ validators, blockMs, pauseMs }: Conditions): Promise<CometbftPlan> => {
    if (pauseMs !== undefined) {
      return tuned(validators, pauseMs < blockMs ? onDemand(pauseMs, blockMs) : paced(pauseMs));
    }
    const key = `${validators} ${blockMs}`;
    const pause = pauses.get(key) ?? pauseFor(program, validators, blockMs);
    pauses.set(key, pause);
    return tuned(validators, paced(await pause));
  };
  return {
    name: "cometbft",
    mostTxPerSec: mostPaymentsPerSec,
    create: async (conditions) => await chainOf(program, await planOf(conditions)),
  };
}
