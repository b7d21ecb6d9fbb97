// RPC methods about stake: validators' bonds, and the evidence that slashed them.

import { toHex } from "@timecoin/protocol/codec/hex";
import { decodeAddress } from "@timecoin/protocol/crypto/address";
import { txidOf } from "@timecoin/protocol/crypto/ids";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { bondsOf } from "@timecoin/protocol/ledger/block-members";
import { releaseTimeOf } from "@timecoin/protocol/ledger/horizons";
import { requestIn } from "@timecoin/protocol/ledger/member-proofs";
import { orThrow } from "@timecoin/protocol/types/errors";
import type { Evidence, SignedStatement } from "@timecoin/protocol/types/evidence";
import { keysOf } from "@timecoin/protocol/types/member-sets";
import { TIERS, tierOfBond } from "@timecoin/protocol/types/tiers";
import { NEVER } from "@timecoin/protocol/types/validator-state";
import * as z from "zod";
import { addressParam, amountFields, defineMethod, hash, hashParam, height } from "../method.ts";
import type { NodeApi } from "../node-api.ts";
import { addressText, amounts, FREE_AFTER } from "../views.ts";

const getBonds = defineMethod({
  name: "getbonds",
  summary: "Validators' locked bonds. They are not included in any address's balance.",
  params: z.strictObject({
    address: addressParam.optional().describe("Only bonds owned by this address"),
  }),
  result: z.strictObject({
    total: z.strictObject(amountFields).describe("Sum of the listed bonds"),
    bonds: z
      .array(
        z.strictObject({
          publicKey: hash("Validator key"),
          owner: z.string().describe("Address that the bond is returned to"),
          tier: z.enum(TIERS).describe("It has locked 1, 10 or 100 bonds"),
          ...amountFields,
          freeAt: height("Earliest height of the block that returns it")
            .optional()
            .describe("Absent if its validator has not left"),
          freeAfterMs: z.int().describe(FREE_AFTER).optional(),
        }),
      )
      .describe("One entry for each locked bond"),
  }),
  handle(api, { address }) {
    const network = addressNetworkOf(api.genesis.profile);
    const owner =
      address === undefined ? undefined : toHex(orThrow(decodeAddress(address, network)));
    const { maxEvidenceAgeBlocks, validatorBond } = api.genesis.parameters;
    const bonded = api
      .head()
      .validatorState.members.filter(
        (member) => member.bond > 0n && (owner === undefined || toHex(member.owner) === owner),
      );
    return {
      total: amounts(bondsOf(bonded)),
      bonds: bonded.map((member) => ({
        publicKey: toHex(member.validator.publicKey),
        owner: addressText(api, member.owner),
        tier: tierOfBond(member.bond, validatorBond),
        ...amounts(member.bond),
        ...(member.until === NEVER ? {} : { freeAt: member.until + maxEvidenceAgeBlocks }),
        freeAfterMs: releaseTimeOf(api.head(), member.until, api.genesis.parameters),
      })),
    };
  },
});

const Statement = z.strictObject({
  blockhash: hash("The block that it signed; all zeros for a nil vote"),
  validRound: z.int().describe("A proposal's valid round; -1 if it has none, and for a vote"),
  signature: z
    .string()
    .regex(/^[0-9a-f]{128}$/)
    .describe("Ed25519 signature as hex"),
});

const statementView = ({ blockHash, validRound, signature }: SignedStatement) => ({
  blockhash: toHex(blockHash),
  validRound,
  signature: toHex(signature),
});

/** `keys`: the validator's current and previous key. Either may have double-signed. */
function proofIn(api: NodeApi, keys: readonly string[], convictedAt: number): Evidence | undefined {
  const evidence = api.store.block(convictedAt)?.block.evidence ?? [];
  return evidence.find(({ publicKey }) => keys.includes(toHex(publicKey)));
}

function reportIn(api: NodeApi, keys: readonly string[], convictedAt: number) {
  const found = api.store.block(convictedAt)?.block.transactions.find(({ body: { payload } }) => {
    const request = payload.length === 0 ? undefined : orThrow(requestIn(payload));
    return request?.kind === "report" && keys.includes(toHex(request.publicKey));
  });
  return found === undefined ? {} : { report: toHex(txidOf(found.body)) };
}

const Conviction = z.strictObject({
  publicKey: hash("Validator key that signed both"),
  convictedAt: height("Height of the block that carries the proof"),
  proof: z
    .strictObject({
      kind: z
        .enum(["doublePrevote", "doublePrecommit", "doubleProposal"])
        .describe("Which message it signed twice"),
      height: height("Height that it signed twice"),
      round: z.int().describe("Round in which it signed twice"),
      first: Statement.describe("One of the two conflicting messages"),
      second: Statement.describe("The other one"),
    })
    .optional()
    .describe("Absent if this node no longer keeps that block, or if a report convicted it"),
  report: hash("The transaction that reported its false header").optional(),
});

const getEvidence = defineMethod({
  name: "getevidence",
  summary:
    "Validators convicted of double signing or of a false header, with the proof. An entry is removed once the bond is released.",
  params: z.strictObject({
    publicKey: hashParam("Validator key").optional().describe("Only this validator"),
  }),
  result: z.array(Conviction),
  handle(api, { publicKey: wanted }) {
    const convicted = api
      .head()
      .validatorState.members.filter(({ convictedAt }) => convictedAt > 0);
    return convicted.flatMap((member): z.input<typeof Conviction>[] => {
      const { validator, convictedAt } = member;
      const keys = keysOf(member).map(toHex);
      if (wanted !== undefined && !keys.includes(wanted)) return [];
      const found = proofIn(api, keys, convictedAt);
      const publicKey = toHex(found?.publicKey ?? validator.publicKey);
      if (found === undefined)
        return [{ publicKey, convictedAt, ...reportIn(api, keys, convictedAt) }];
      const { kind, height: at, round } = found;
      const [first, second] = [found.first, found.second].map(statementView) as [
        z.input<typeof Statement>,
        z.input<typeof Statement>,
      ];
      return [{ publicKey, convictedAt, proof: { kind, height: at, round, first, second } }];
    });
  },
});

export const STAKE_METHODS = [getBonds, getEvidence];
