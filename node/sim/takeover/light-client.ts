// Runs the production light client over a finished run. The validators that it is shown are those that the checks have
// derived, so it also proves that the headers name them.

import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import { blockHashOf, validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import { judgeLightBlock } from "@timecoin/protocol/ledger/light-client";
import type { Height, LightBlock } from "@timecoin/protocol/types/chain";
import { invariant } from "@timecoin/protocol/types/errors";
import type { Store } from "../../src/ports.ts";
import type { Decisions } from "../checks/decisions.ts";
import { keyOf } from "../world/chain.ts";
import { fakeVerify } from "../world/keyring.ts";
import type { Board } from "./board.ts";

/** Why a client that trusts block 1 does not follow the chain to `last`, or follows the culprits instead. */
export function lightClientFault(
  board: Board,
  { store, decisions }: { store: Pick<Store, "block">; decisions: Pick<Decisions, "setAt"> },
  last: Height,
): string | undefined {
  const rules = { genesisHash: board.chain.genesisHash, verify: fakeVerify, latestMs: Infinity };
  const at = (height: Height): LightBlock => {
    const certified = store.block(height);
    invariant(certified !== undefined, `an honest founder has block ${height}`);
    const { block, certificate } = certified;
    return { header: block.header, certificate, validators: decisions.setAt(height) };
  };
  const skipFault = (from: Height, to: Height): string | undefined => {
    const verdict = judgeLightBlock(at(from), at(to), rules);
    if (!verdict.ok) return verdict.reason;
    if (verdict.value === "proven") return undefined;
    const middle = Math.floor((from + to) / 2);
    return skipFault(from, middle) ?? skipFault(middle, to);
  };
  for (let height = 1; height < last; height++) {
    const fault = skipFault(height, height + 1);
    if (fault !== undefined) return fault;
  }
  const forged = judgeLightBlock(at(1), seized(board, at(last)), rules);
  if (forged.ok && forged.value === "proven") return "it accepts a block of the culprits alone";
  return skipFault(1, last);
}

/** The block as the culprits and their puppet would certify it, as the only validators. */
function seized({ chain, scene, puppet }: Board, real: LightBlock): LightBlock {
  const indices = [...scene.culprits, puppet];
  const validators = indices.flatMap((index) => chain.set[index] ?? []);
  const header = { ...real.header, validatorsHash: validatorsHashOf(validators) };
  const vote = { ...real.certificate, blockHash: blockHashOf(header) };
  const bytes = voteSignBytes(chain.genesisHash, vote);
  const signatures = indices.map((index) => keyOf(chain, index).sign(bytes));
  const certificate = { ...vote, signers: indices.map(() => true), signatures };
  return { header, certificate, validators };
}
