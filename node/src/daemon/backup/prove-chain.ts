// Verifies, from the genesis on, that a stored chain is the one that its validators certified
// (docs/adr/0051). It executes no transaction and holds no output in memory, because the last
// header covers the state. The store's audit must already have checked the outputs against the
// head.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { blockHashOf, validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import { LtHash } from "@timecoin/protocol/crypto/lthash";
import { verifySignature as verify } from "@timecoin/protocol/crypto/verify/verify";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { genesisState, ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { BlockMembers } from "@timecoin/protocol/ledger/block-members";
import { endBlock } from "@timecoin/protocol/ledger/end-block";
import { convict } from "@timecoin/protocol/ledger/evidence";
import { judgeLightBlock, type TrustedHeader } from "@timecoin/protocol/ledger/light-client";
import { requestIn } from "@timecoin/protocol/ledger/member-proofs";
import { type LedgerParams, paramsAfter } from "@timecoin/protocol/ledger/params";
import { stateRootOf } from "@timecoin/protocol/ledger/state-root";
import { validatorsAt } from "@timecoin/protocol/ledger/validator-state";
import type { Block, CertifiedBlock, Height } from "@timecoin/protocol/types/chain";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import type { ChainHead } from "@timecoin/protocol/types/ledger";
import { NEWEST_RULES, rulesVersionOf } from "@timecoin/protocol/types/rules";
import { refuseCommit } from "../../driver/chain/block-run.ts";
import { bodyMatchesHeader } from "../../driver/chain/verify-message.ts";
import type { Store } from "../../ports.ts";

type Blocks = Pick<Store, "base" | "block">;

const unproven = (height: Height, reason: string): CodedError =>
  new CodedError("BACKUP_UNPROVEN", `block ${height}: ${reason}`);

/**
 * False if nothing is wrong but the chain cannot be proven: old blocks are pruned, and the
 * validator set has changed too much since the genesis.
 * @throws CodedError BACKUP_UNPROVEN.
 */
export function proveChain(store: Blocks, head: ChainHead, genesis: Genesis): boolean {
  const params = ledgerParamsOf(genesis, genesisHashOf(genesis));
  const first = genesisState(genesis, params.genesisHash).head;
  const root = stateRootOf(LtHash.fromBytes(head.utxoAccumulator), head, head.validatorState);
  const last = store.block(head.height)?.block.header;
  if (last?.timestampMs !== head.timestampMs || !equalBytes(root, last.stateRoot))
    throw unproven(head.height, "the state does not match its state root");
  if (store.base() > 1) return isProvenBySkipping(linked(store, head), { first, head }, params);
  let before = first;
  for (const certified of linked(store, head)) {
    const { validators } = before.validatorState;
    const refusal = refuseCommit(certified, { ...params, validators, verify });
    if (refusal !== undefined) throw unproven(before.height + 1, refusal);
    before = withValidatorsAfter(before, certified.block, params);
  }
  return true;
}

/** The blocks in order, each checked against its header and its parent. */
function* linked(store: Blocks, head: ChainHead): Generator<CertifiedBlock> {
  let parentHash: Uint8Array | undefined;
  for (let height = store.base(); height <= head.height; height++) {
    const certified = store.block(height);
    if (certified?.block.header.height !== height) throw unproven(height, "it is missing");
    const { header } = certified.block;
    if (!bodyMatchesHeader(certified.block))
      throw unproven(height, "its body does not match its header");
    if (parentHash !== undefined && !equalBytes(header.parentHash, parentHash))
      throw unproven(height, "the block before it is not its parent");
    parentHash = blockHashOf(header);
    yield certified;
  }
}

/** The head after a certified block. Only the validator part of its state is accurate. */
function withValidatorsAfter(head: ChainHead, block: Block, genesis: LedgerParams): ChainHead {
  const { header } = block;
  const { height, timestampMs } = header;
  const state = head.validatorState;
  if (rulesVersionOf(state) > NEWEST_RULES)
    throw new CodedError(
      "RULES_UNSUPPORTED",
      `block ${height} has rules version ${rulesVersionOf(state)}`,
    );
  const params = paramsAfter(state, genesis);
  const culprits = orThrow(convict(block.evidence, { height, state, rules: { params, verify } }));
  // Outputs are needed only to merge rewards, and to check whether a key was used before, which the
  // validators already did.
  const view = { utxo: () => undefined };
  const members = new BlockMembers({ head, view, params, culprits });
  for (const { body } of block.transactions)
    if (body.payload.length > 0) orThrow(members.take(orThrow(requestIn(body.payload))));
  const { validatorState } = endBlock(
    { ...block, ...header, head },
    { view, after: members.after() },
    params,
  );
  return { ...head, height, timestampMs, blockHash: blockHashOf(header), validatorState };
}

/**
 * Skips from the genesis to the head like a light client, using the blocks whose validators are
 * known: the trusted set, or one that the head remembers. A forger controls which blocks are pruned
 * and which sets are known, so each jump needs a quorum of the trusted validators, as in an
 * unpruned chain.
 */
function isProvenBySkipping(
  blocks: Iterable<CertifiedBlock>,
  { first, head }: Readonly<Record<"first" | "head", ChainHead>>,
  { genesisHash }: LedgerParams,
): boolean {
  // No trust period depends on these times, and a machine with a wrong clock must be able to restore its backup.
  const rules = { genesisHash, verify, needsQuorum: true, latestMs: Infinity };
  const founders = first.validatorState.validators;
  let trusted: TrustedHeader = {
    header: { ...first, nextValidatorsHash: validatorsHashOf(founders) },
    validators: founders,
  };
  for (const { block, certificate } of blocks) {
    const { header } = block;
    const validators = [trusted.validators, validatorsAt(head, header.height)].find((set) =>
      equalBytes(header.validatorsHash, validatorsHashOf(set)),
    );
    if (validators === undefined) continue;
    const next = { header, certificate, validators };
    const verdict = judgeLightBlock(trusted, next, rules);
    if (!verdict.ok) throw new CodedError("BACKUP_UNPROVEN", verdict.reason);
    if (verdict.value === "proven") trusted = next;
  }
  return trusted.header.height === head.height;
}
