// `time-cli verify` proves the newest block from the genesis, on a chain whose validators keep being replaced.

import assert from "node:assert/strict";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { EPOCH_BLOCKS } from "@timecoin/protocol/ledger/epochs";
import type { FinalityProof } from "@timecoin/sdk/prove/prove-finality";
import { withNetwork } from "../../harness/processes/local-network.ts";
import { flagsForMadeChain, writeMadeChain } from "../chain/write-chain.ts";
import { runClient, WAIT_MS } from "./cost.ts";
import type { JobGroup } from "./job-group.ts";

const VALIDATORS = 7;
/** A validator that has left stays among the at most 1,024 members while its blocks can be trusted. */
const REPLACEMENTS = 70;
const BLOCKS_PER_REPLACEMENT = 3;
/** Every block may change the set, and one coin pays all bonds. */
const PLAN = { validators: VALIDATORS, setChangesPerEpoch: EPOCH_BLOCKS, validatorBond: 1_000_000 };
/** The node does nothing but respond. */
const IDLE = ["--history-enabled", "false", "--store-snapshot-every-blocks", "0"];

export const runVerifyJob: JobGroup = ({ programs, say, size }) =>
  withNetwork({ ...PLAN, entry: programs.timed }, async (network) => {
    const [node, replacements] = [network.node(0), size(REPLACEMENTS)];
    const blocks = replacements * BLOCKS_PER_REPLACEMENT;
    await writeMadeChain(network, { blocks, nodes: 1, turnover: true }, say);
    node.start(...flagsForMadeChain(blocks), ...IDLE);
    await node.waitForHeight(blocks, WAIT_MS);
    const command = ["verify", "--genesis", network.paths.genesis];
    const args = [programs.timeCli, "--json", "-r", rpcUrlOf(node.plan), ...command];
    const { cost, result } = await runClient(node, args);
    const { hash, blocksChecked } = result as FinalityProof;
    assert.equal(hash, await node.rpc("getblockhash", [blocks]));
    assert(blocksChecked >= replacements / VALIDATORS, "no proof can skip a whole set");
    say(`verify has checked ${blocksChecked} blocks for ${replacements} new validators`);
    return [{ job: "time-cli verify", input: replacements, unit: "replaced validators", ...cost }];
  });
