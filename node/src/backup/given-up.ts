// Lists what a restore gives up: the payments and the changes to the validators in the blocks after its last one.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { encodeAddress } from "@timecoin/protocol/crypto/address";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import type { Genesis } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import type { Block } from "@timecoin/protocol/types/chain";
import { type GivenUp, MAX_LISTED_PAYMENTS } from "@timecoin/sdk/node/backup";
import { UndoneChanges } from "../daemon/backup/undone-changes.ts";
import { blockAtOf } from "./log/range.ts";
import { decoded } from "./log/read-blocks.ts";
import type { RestorePoint } from "./restore-point.ts";

const LISTED_OUTPUTS = 5;

function paymentsIn({ header, transactions }: Block, { profile }: Genesis, limit: number) {
  const payments = transactions.filter(({ body }) => body.payload.length === 0);
  const listed = payments.slice(0, limit).map((tx) => ({
    height: header.height,
    blockTime: new Date(header.timestampMs).toISOString(),
    txid: idsOf(tx).txidHex,
    outputCount: tx.body.outputs.length,
    outputs: tx.body.outputs.slice(0, LISTED_OUTPUTS).map(({ address, value }) => ({
      address: encodeAddress(address, addressNetworkOf(profile)),
      amount: formatTime(value),
    })),
  }));
  return { count: payments.length, listed };
}

/**
 * Undefined if the restore leaves out no block. It skips the blocks that it cannot read.
 * @throws what the bucket does.
 */
export async function readGivenUp(
  { contents: { log }, backup, omitted: { leftOut: until } }: RestorePoint,
  genesis: Genesis,
  undone = new UndoneChanges(),
): Promise<GivenUp | undefined> {
  if (until === undefined) return undefined;
  const payments: GivenUp["payments"] = [];
  let [paymentCount, blockCount, after] = [0, 0, backup.height];
  // A range that cannot be read ends the routes that had it.
  for (let faults = -1; faults < log.faultCount;) {
    faults = log.faultCount;
    const routes = await Array.fromAsync(log.routes(blockAtOf(until), after + 1));
    const steps = routes.flatMap((route) => route.steps).filter(({ to }) => to > after);
    const from = after;
    for await (const { certified } of decoded(log, steps.reverse(), (all) =>
      all.filter(({ height }) => height > from),
    )) {
      const { count, listed } = paymentsIn(
        certified.block,
        genesis,
        MAX_LISTED_PAYMENTS - payments.length,
      );
      payments.push(...listed);
      undone.add(certified.block);
      [paymentCount, blockCount, after] = [
        paymentCount + count,
        blockCount + 1,
        certified.block.header.height,
      ];
    }
  }
  const isIncomplete = blockCount < until.height - backup.height;
  return {
    until,
    paymentCount,
    payments,
    validatorChanges: undone.lines(),
    ...(isIncomplete && { isIncomplete }),
  };
}
