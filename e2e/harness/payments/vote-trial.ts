// Payments across the vote for rules version 4. Workers of the previous release and of this checkout share the keys, the
// jobs and a store. A third of the jobs begin before the vote, a third during it, and a third after it.

import { join } from "node:path";
import { SeededRandom } from "@timecoin/node/test/memory/seeded-random";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { PAYMENT_ID_RULES } from "@timecoin/protocol/types/rules";
import * as sdk from "@timecoin/sdk";
import { fileStore } from "@timecoin/sdk/file-store";
import { voteForRules } from "../../bench/chain/previous-release.ts";
import { checkOutPreviousRelease } from "../../bench/earlier-checkout.ts";
import { inParallel } from "../../bench/in-parallel.ts";
import { ChainRecord } from "./chain-record.ts";
import { pick } from "./fault-proxy.ts";
import { type Client, inProcessClient } from "./payment-clients.ts";
import { countEvents, Job, judge, replay } from "./payment-job.ts";
import { fundKeys } from "./payment-trial.ts";
import { TrialNetwork } from "./trial-network.ts";

const AT_ONCE = 40;
const KEYS = 20;

/** Returns how many payments went through each event. @throws Error if one has a violation. */
export async function runVoteTrial(payments: number): Promise<Readonly<Record<string, number>>> {
  using release = await checkOutPreviousRelease();
  await using network = await TrialNetwork.start({ rulesVersion: PAYMENT_ID_RULES - 1 });
  const [random, store] = [new SeededRandom(1), fileStore(join(network.main.directory, "store"))];
  const [previous, current] = [inProcessClient(release.sdk, store), inProcessClient(sdk, store)];
  const byPrevious: Record<string, number> = {};
  let voting: Promise<void> | undefined;
  let hasVoted = false;
  const either: Client = async (call, route) => {
    if (call.action === "find" || random.chance(hasVoted ? 500 : 250))
      return await current(call, route);
    const when = hasVoted ? "after" : "before";
    const report = await previous(call, route);
    const event = `${report.status} for 0.3.0 ${when} the vote`;
    byPrevious[event] = (byPrevious[event] ?? 0) + 1;
    return report;
  };

  const keys = await fundKeys(network, random, KEYS);
  const jobs = Array.from({ length: payments }, (_, seed) => {
    const to = encodeAddress(random.bytes(20), "testnet");
    return new Job({ seed, to, from: pick(random, keys), isNamed: random.chance(800) });
  });
  const mixed = { network, client: either };
  await inParallel(jobs, AT_ONCE, async (job) => {
    if (job.plan.seed >= payments / 3)
      voting ??= voteForRules(network.main, PAYMENT_ID_RULES).then(() => void (hasVoted = true));
    if (job.plan.seed >= (2 * payments) / 3) await voting;
    for (let calls = 1 + random.below(3); calls > 0 && !job.isDecided; calls--)
      await job.callWithFaults(mixed);
  });
  await inParallel(jobs, AT_ONCE, async (job) => {
    await Promise.all([job.callWithFaults(mixed), random.chance(500) && replay(network, [job])]);
    await job.settle({ network, client: current });
    await job.repeat(mixed);
  });
  await replay(network, jobs);
  await network.drain();
  await judge(new ChainRecord(network.direct), jobs);
  return { payments, ...byPrevious, ...countEvents(jobs) };
}
