// The blocks that exist when a run begins, so that a short run can cross the end of an epoch. They are one second
// apart and decided in round 0 by all validators, unless one is to be silent. They are empty, except that the first may
// hold old payments. The production ledger builds them, once per size and height.

import { toHex } from "@timecoin/protocol/codec/hex";
import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { blockHashOf } from "@timecoin/protocol/crypto/ids";
import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { buildBlock } from "@timecoin/protocol/ledger/build-block";
import { checkedOf } from "@timecoin/protocol/test/ledger-fixtures";
import {
  type BlockHeader,
  type Certificate,
  type Height,
  PRECOMMIT,
} from "@timecoin/protocol/types/chain";
import type { BlockCommit } from "@timecoin/protocol/types/ledger";
import type { LastSignature } from "../../src/adapters/signer/sign-guard.ts";
import { MemoryStore } from "../../test/memory/memory-store.ts";
import { listOldPayments } from "./attempts.ts";
import { type Chain, keyOf } from "./chain.ts";
import { fakeVerify } from "./keyring.ts";

const histories = new Map<string, readonly BlockCommit[]>();

/** A history in which validator 0 stops signing. */
export interface Silence {
  readonly lastSigned: Height;
  readonly intervalMs: number;
}

const USUAL: Silence = { lastSigned: Infinity, intervalMs: 1_000 };

/** The time from a first block with old payments to the run. */
const OLD_PAYMENTS_MS = 61_000;

interface HistoryOptions {
  readonly silence?: Silence | undefined;
  /** If set, the first block holds the old payments, from this wallet on (attempts.ts). */
  readonly firstWallet?: number | undefined;
}

/** The first `height` blocks of the chain, the last one an interval before `endMs`. Old payments need two blocks. */
export function historyOf(
  chain: Chain,
  height: Height,
  endMs: number,
  options: HistoryOptions = {},
): readonly BlockCommit[] {
  const blocks = options.firstWallet === undefined ? height : Math.max(2, height);
  if (blocks === 0) return [];
  const key = JSON.stringify([toHex(chain.genesisHash), blocks, endMs, options]);
  const made = histories.get(key) ?? newHistory(chain, blocks, endMs, options);
  histories.set(key, made);
  return made;
}

/** What validator `index` signed last in the history; undefined if there is none. */
export function lastSigned(
  history: readonly BlockCommit[],
  genesisHash: Uint8Array,
  index: number,
): LastSignature | undefined {
  const certificate = history.findLast(({ certified }) => certified.certificate.signers[index])
    ?.certified.certificate;
  const signature =
    certificate?.signatures[certificate.signers.slice(0, index).filter(Boolean).length];
  if (certificate === undefined || signature === undefined) return undefined;
  const signBytes = voteSignBytes(genesisHash, certificate);
  return { height: certificate.height, round: 0, step: 3, signBytes, signature };
}

function newHistory(
  chain: Chain,
  height: Height,
  endMs: number,
  { silence = USUAL, firstWallet }: HistoryOptions,
): readonly BlockCommit[] {
  const { genesis, genesisHash, state } = chain;
  const rules = { params: ledgerParamsOf(genesis, genesisHash), verify: fakeVerify };
  const store = new MemoryStore((run) => run());
  store.initialise(genesisHash, state.utxos, state.head, () => undefined);
  const commits: BlockCommit[] = [];
  for (let made = 1; made <= height; made++) {
    const head = commits.at(-1)?.head ?? state.head;
    const isOld = made === 1 && firstWallet !== undefined;
    const payments = isOld ? listOldPayments(chain, firstWallet, endMs) : [];
    const { block, applied } = buildBlock(
      {
        view: store,
        head,
        lastCommit: commits.at(-1)?.certified.certificate,
        round: 0,
        proposer: keyOf(chain, made % chain.founders).publicKey,
        timestampMs: endMs - (isOld ? OLD_PAYMENTS_MS : (height - made + 1) * silence.intervalMs),
        candidates: checkedOf(payments, store, rules),
        evidence: [],
      },
      rules,
    );
    const certificate = certificateOf(chain, block.header, made > silence.lastSigned);
    const commit = { ...applied, certified: { block, certificate } };
    store.commit([commit], () => undefined);
    commits.push(commit);
  }
  return commits;
}

/** The commit certificate of round 0. */
function certificateOf(chain: Chain, header: BlockHeader, lacksFirst: boolean): Certificate {
  const { height } = header;
  const vote = { type: PRECOMMIT, height, round: 0, blockHash: blockHashOf(header) } as const;
  const bytes = voteSignBytes(chain.genesisHash, vote);
  const signers = chain.set.slice(0, chain.founders).map((_, index) => index > 0 || !lacksFirst);
  const signatures = signers.flatMap((signs, index) =>
    signs ? [keyOf(chain, index).sign(bytes)] : [],
  );
  return { ...vote, signers, signatures };
}
