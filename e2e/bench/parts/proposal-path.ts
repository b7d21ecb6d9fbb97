// What a payment costs a validator that first sees it in a whole proposal, stage by stage:
// `node e2e/bench/parts/proposal-path.ts [BLOCKS]`. Payments have one input and two outputs, and go to many addresses.
// The outputs are in a map and nothing is written; payment-path.ts includes the store. Figures are CPU time, and
// multiples of a signature check in the same run. The first third of the blocks compiles code, and does not count.

import { bodyMatchesHeader } from "@timecoin/node/internal/driver/chain/verify-message";
import { encodeWalRecord } from "@timecoin/node/internal/driver/core/wal-record";
import { encodeBlock } from "@timecoin/protocol/codec/chain";
import { decodeFrame, encodeFrame } from "@timecoin/protocol/codec/frames";
import { txSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { idsOf } from "@timecoin/protocol/crypto/ids";
import { LtHash } from "@timecoin/protocol/crypto/lthash";
import { rememberingMerkleRoot } from "@timecoin/protocol/crypto/merkle";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { applyBlock } from "@timecoin/protocol/ledger/apply-block";
import { buildBlock } from "@timecoin/protocol/ledger/build-block";
import { utxoElement } from "@timecoin/protocol/ledger/state-root";
import { outPointKey } from "@timecoin/protocol/ledger/utxo-view";
import {
  checkedOf,
  GENESIS_HASH,
  ledgerWorld,
  sampleGenesis,
  transfer,
  VALIDATORS,
  walletOf,
} from "@timecoin/protocol/test/ledger-fixtures";
import { PROPOSAL } from "@timecoin/protocol/test/sample-messages";
import type { OutPoint } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";

const BLOCKS = Number(process.argv[2] ?? 60);
const PAYMENTS = 1_000;
/** Of each block, so many signatures are timed. Execution itself accepts them unverified. */
const TIMED_SIGNATURES = 100;
const WALLETS = 200;
const [PAID, FEE] = [100_000n, 200_000n];

const { head, utxos, params } = ledgerWorld(sampleGenesis(PAYMENTS));
const coins = new Map(utxos.map((utxo) => [outPointKey(utxo.outPoint), utxo]));
const view = { utxo: (outPoint: OutPoint) => coins.get(outPointKey(outPoint)) };
const unverified = { params, verify: () => true };

function proposalFrame(): Uint8Array {
  const payments = utxos.slice(0, PAYMENTS).map((coin, i) =>
    transfer(
      [coin],
      [
        { value: PAID, address: walletOf(i % WALLETS).address },
        { value: coin.value - PAID - FEE, address: coin.address },
      ],
    ),
  );
  const candidates = checkedOf(payments, view, unverified);
  invariant(candidates.length === PAYMENTS, "every payment is valid");
  const proposer = VALIDATORS[0]?.publicKey ?? new Uint8Array(32);
  const draft = { view, head, round: 0, proposer, timestampMs: head.timestampMs + 1, candidates };
  const { block } = buildBlock({ ...draft, lastCommit: undefined, evidence: [] }, unverified);
  return encodeFrame({
    type: "proposal",
    proposal: { proposal: PROPOSAL, block, polc: undefined },
  });
}

/** µs for one payment, summed over the blocks, by stage. */
const spentUs = new Map<string, number>();

function timed<T>(stage: string, work: () => T, payments = PAYMENTS): T {
  const from = process.cpuUsage();
  const result = work();
  const { user, system } = process.cpuUsage(from);
  spentUs.set(stage, (spentUs.get(stage) ?? 0) + (user + system) / payments);
  return result;
}

function receive(frame: Uint8Array): void {
  const decoded = timed("parse", () => decodeFrame(frame));
  invariant(decoded.type === "proposal", "the frame is a proposal");
  const { proposal: message } = decoded;
  const { block } = message;
  const txRoot = rememberingMerkleRoot();
  timed("ids", () => block.transactions.map(idsOf));
  invariant(
    timed("Merkle root", () => bodyMatchesHeader(block, txRoot)),
    "the body is its header's",
  );
  const applied = timed("execute", () =>
    applyBlock({ view, head, block }, { ...unverified, txRoot }),
  );
  invariant(applied.ok, "the block is valid");
  const input = { type: "proposal", message, valid: true } as const;
  timed("encode twice", () => [encodeWalRecord({ nowMs: 0, input }), encodeBlock(block)]);
  const elements = [...applied.value.spent, ...applied.value.created].map(utxoElement);
  timed("LtHash", () => {
    const sum = LtHash.empty();
    for (const element of elements) sum.add(element);
  });
  const signed = block.transactions.slice(0, TIMED_SIGNATURES).flatMap((tx) => {
    const bytes = txSignBytes(GENESIS_HASH, idsOf(tx).txid);
    return tx.witnesses.map((witness) => ({ ...witness, bytes }));
  });
  const verify = () =>
    signed.every((one) => verifySignature(one.signature, one.bytes, one.publicKey));
  invariant(timed("signature", verify, TIMED_SIGNATURES), "the signatures are valid");
}

const frame = proposalFrame();
const warmUp = Math.floor(BLOCKS / 3);
for (let i = 0; i < BLOCKS; i++) {
  if (i === warmUp) spentUs.clear();
  receive(frame);
}
const usOf = (stage: string): number => spentUs.get(stage) ?? 0;
// Execution includes LtHash, which has its own row.
spentUs.set("execute", usOf("execute") - usOf("LtHash"));
const allUs = [...spentUs.values()].reduce((sum, us) => sum + us);
spentUs.set("all but the last two", allUs - usOf("LtHash") - usOf("signature"));
for (const [stage, us] of spentUs) {
  const figures = `${(us / (BLOCKS - warmUp)).toFixed(1).padStart(6)} µs  ${(us / usOf("signature")).toFixed(2)}`;
  console.log(`${stage.padEnd(22)}${figures} signature checks`);
}
