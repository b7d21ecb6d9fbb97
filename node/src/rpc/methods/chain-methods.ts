// RPC methods about the chain: its head, blocks, and the network's identity.

import { encodeBlock, encodeHeader } from "@timecoin/protocol/codec/chain";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { readyHashOf } from "@timecoin/protocol/ledger/horizons";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import { rulesVersionOf } from "@timecoin/protocol/types/rules";
import * as z from "zod";
import { notFound } from "../error-numbers.ts";
import {
  amountFields,
  defineMethod,
  flagParam,
  hash,
  hashParam,
  height,
  noParams,
} from "../method.ts";
import type { NodeApi } from "../node-api.ts";
import { keptFrom, storedBlock } from "../stored-block.ts";
import { amounts, BlockView, blockView, HeaderView, headerView } from "../views.ts";

const Profile = z.enum(["Mainnet", "Testnet", "Devnet"]);

const getBlockchainInfo = defineMethod({
  name: "getblockchaininfo",
  summary: "The chain's identity and its newest block.",
  params: noParams,
  result: z.strictObject({
    chain: z.enum(["main", "test"]).describe("main for the profile Mainnet"),
    chainId: z.string().describe("Name of the chain in its genesis"),
    profile: Profile.describe("Kind of network"),
    genesisHash: hash("Identity of the network"),
    inheritsState: z.boolean().describe("True for a successor or a copy of another chain"),
    blocks: height("Height of the newest block"),
    baseHeight: height("Lowest height whose block this node keeps; 1 if it keeps all"),
    headerBaseHeight: height(
      "Lowest height whose header and certificate it keeps, for getlightblock and getcommit",
    ),
    bestblockhash: hash("Hash of the newest block; the genesis hash at height 0"),
    readyblockhash: hash("The recent block that a ready request should name"),
    rulesVersion: z.int().describe("Version of the rules of the next block"),
    stateroot: hash("State root after the newest block"),
    timeMs: z.int().describe("Time of the newest block"),
    caughtUp: z.boolean().describe("False while the node is catching up"),
    consensus: z.literal("BFT").describe("Kind of consensus"),
    instant_finality: z.literal(true).describe("Every committed block is final"),
    supply: z.strictObject(amountFields).describe("Sum of all unspent outputs"),
    feePot: z.strictObject(amountFields).describe("Fees collected and not yet paid out"),
  }),
  handle(api) {
    const head = api.head();
    const { chainId, profile } = api.genesis;
    return {
      chain: profile === "Mainnet" ? ("main" as const) : ("test" as const),
      chainId,
      profile,
      genesisHash: toHex(api.genesisHash),
      inheritsState: api.genesis.state !== undefined,
      blocks: head.height,
      baseHeight: api.store.base(),
      headerBaseHeight: api.store.headerBase(),
      bestblockhash: toHex(head.blockHash),
      readyblockhash: toHex(readyHashOf(head)),
      rulesVersion: rulesVersionOf(head.validatorState),
      stateroot: toHex(head.stateRoot),
      timeMs: head.timestampMs,
      caughtUp: api.isCaughtUp(),
      consensus: "BFT" as const,
      instant_finality: true as const,
      supply: amounts(head.supply),
      feePot: amounts(head.feePot),
    };
  },
});

const getBlockCount = defineMethod({
  name: "getblockcount",
  summary: "Height of the newest block.",
  params: noParams,
  result: height("Height"),
  handle: (api) => api.head().height,
});

const getBestBlockHash = defineMethod({
  name: "getbestblockhash",
  summary: "Hash of the newest block; the genesis hash at height 0.",
  params: noParams,
  result: hash("Block hash"),
  handle: (api) => toHex(api.head().blockHash),
});

const getBlockHash = defineMethod({
  name: "getblockhash",
  summary: "Hash of the block at a height; the genesis hash at height 0.",
  params: z.strictObject({ height: height("Height") }),
  result: hash("Block hash"),
  handle(api, params) {
    if (params.height === 0) return toHex(api.genesisHash);
    return toHex(blockHashOf(blockAt(api, params.height).block.header));
  },
});

function blockAt(api: NodeApi, wanted: number): CertifiedBlock {
  if (wanted === 0) throw notFound("height 0 is the genesis, which is a file and not a block");
  const certified = storedBlock(api, wanted);
  if (certified === undefined) {
    throw notFound(`no block at height ${wanted}; the newest is ${api.head().height}`);
  }
  return certified;
}

function findBlock(api: NodeApi, wanted: string | number): CertifiedBlock {
  if (typeof wanted === "number") return blockAt(api, wanted);
  const found = wanted === toHex(api.genesisHash) ? 0 : api.store.heightOf(fromHex(wanted, 32));
  if (found === undefined) throw notFound(`no block has the hash ${wanted}${keptFrom(api)}`);
  return blockAt(api, found);
}

const NO_BLOCK = "expected a height as a number, or 64 hex digits";
const blockParam = z
  .union([height("Height"), hashParam("Block hash", NO_BLOCK)], NO_BLOCK)
  .describe("Height or block hash");

const getBlock = defineMethod({
  name: "getblock",
  summary: "A block by height or hash.",
  params: z.strictObject({
    block: blockParam,
    verbosity: z
      .int()
      .min(0)
      .max(2)
      .default(1)
      .describe("0: SSZ as hex; 1: with txids; 2: with whole transactions"),
  }),
  fromBitcoin: (params) =>
    typeof params[1] === "boolean" ? params.with(1, Number(params[1])) : params,
  result: z.union([z.string().describe("SSZ as hex"), BlockView]),
  async handle(api, { block, verbosity }) {
    const certified = findBlock(api, block);
    if (verbosity === 0) return toHex(encodeBlock(certified.block));
    return await blockView(api, certified, verbosity === 2);
  },
});

const getBlockHeader = defineMethod({
  name: "getblockheader",
  summary: "A block without its transactions, by height or hash.",
  params: z.strictObject({
    block: blockParam,
    verbose: flagParam(true, "If false, the header's SSZ as hex"),
  }),
  result: z.union([z.string().describe("SSZ as hex"), HeaderView]),
  handle(api, { block, verbose }) {
    const certified = findBlock(api, block);
    return verbose ? headerView(api, certified) : toHex(encodeHeader(certified.block.header));
  },
});

export const CHAIN_METHODS = [
  getBlockchainInfo,
  getBlockCount,
  getBestBlockHash,
  getBlock,
  getBlockHeader,
  getBlockHash,
];
