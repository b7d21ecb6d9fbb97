// Read-only RPC methods about the validator set and its certificates. Joining and leaving are
// transactions (`time-cli validator`).

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { toHex } from "@timecoin/protocol/codec/hex";
import { encodeLightBlock } from "@timecoin/protocol/codec/light-block";
import { validatorsHashOf } from "@timecoin/protocol/crypto/ids";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { validatorSetOf } from "@timecoin/protocol/genesis";
import { mostChanges } from "@timecoin/protocol/ledger/block-members";
import { EPOCH_BLOCKS } from "@timecoin/protocol/ledger/epochs";
import { oldestEvidenceHeight, releaseTimeOf } from "@timecoin/protocol/ledger/horizons";
import { admitsByVote } from "@timecoin/protocol/ledger/params";
import { validatorsAt } from "@timecoin/protocol/ledger/validator-state";
import type { BlockHeader, Height, ValidatorSet } from "@timecoin/protocol/types/chain";
import { TIERS, tierOfBond } from "@timecoin/protocol/types/tiers";
import { type Member, NEVER } from "@timecoin/protocol/types/validator-state";
import * as z from "zod";
import type { CertifiedHeader } from "../../ports.ts";
import { notFound } from "../error-numbers.ts";
import { amountFields, defineMethod, hash, hashParam, height } from "../method.ts";
import { currentParams, type NodeApi } from "../node-api.ts";
import { keptFrom, storedHeader } from "../stored-block.ts";
import { addressText, amounts, FREE_AFTER } from "../views.ts";

export const STATES = ["registered", "joining", "active", "leaving", "left"] as const;

const MemberView = z.strictObject({
  publicKey: hash("Validator key"),
  formerKey: hash(
    "Its previous key, while evidence against that key can still convict it",
  ).optional(),
  signsFrom: height("First height at which the current key signs").optional(),
  nodeId: z.string().describe("Node id"),
  nodeKey: hash("Key of its node, by which a removal or a withdrawal names it"),
  state: z
    .enum(STATES)
    .describe(
      "registered: not yet marked ready. joining: starts voting soon. leaving: stops voting soon. left: can still be convicted",
    ),
  from: height("First height at which it votes").optional(),
  until: height("First height at which it no longer votes").optional(),
  convictedAt: height("Height of the block with evidence against it").optional(),
  lastSigned: height("Last height for which a block holds its signature").optional(),
  tier: z
    .enum(TIERS)
    .describe("1, 10 or 100 bonds, and as many shares of the rewards; always one vote"),
  bond: z.strictObject(amountFields).describe("Its locked bond"),
  owner: z.string().describe("Address that gets the bond back").optional(),
  rewardsTo: z
    .string()
    .describe(
      "Address that receives its rewards. From rules version 2 on, the address of a replaced key gives way to that of the new one",
    ),
  bondFreeAt: height("Earliest height of the block that pays the bond back").optional(),
  bondFreeAfterMs: z.int().describe(FREE_AFTER).optional(),
});

/** A member's state at the height after the head. */
function stateOf({ from, until }: Member, next: number): (typeof STATES)[number] {
  if (until <= next) return "left";
  if (until !== NEVER) return "leaving";
  if (from === NEVER) return "registered";
  return from > next ? "joining" : "active";
}

export function memberView(api: NodeApi, member: Member): z.input<typeof MemberView> {
  const { validator, from, until, convictedAt, bond, owner } = member;
  const { maxEvidenceAgeBlocks, validatorBond } = api.genesis.parameters;
  const isBonded = bond > 0n;
  const freeAfterMs = isBonded
    ? releaseTimeOf(api.head(), until, api.genesis.parameters)
    : undefined;
  const signed = api
    .head()
    .validatorState.signerCounts.find(({ publicKey }) =>
      equalBytes(publicKey, validator.publicKey),
    );
  return {
    publicKey: toHex(validator.publicKey),
    ...(member.former === undefined
      ? {}
      : { formerKey: toHex(member.former.publicKey), signsFrom: member.former.until }),
    nodeId: nodeIdOf(validator.nodeKey),
    nodeKey: toHex(validator.nodeKey),
    state: stateOf(member, api.head().height + 1),
    ...(from === NEVER ? {} : { from }),
    ...(until === NEVER ? {} : { until }),
    ...(convictedAt === 0 ? {} : { convictedAt }),
    ...(signed === undefined ? {} : { lastSigned: signed.lastHeight }),
    tier: tierOfBond(bond, validatorBond),
    bond: amounts(bond),
    ...(isBonded ? { owner: addressText(api, owner) } : {}),
    rewardsTo: addressText(api, owner),
    ...(isBonded && until !== NEVER ? { bondFreeAt: until + maxEvidenceAgeBlocks } : {}),
    ...(freeAfterMs === undefined ? {} : { bondFreeAfterMs: freeAfterMs }),
  };
}

const getValidators = defineMethod({
  name: "getvalidators",
  summary: "Active, joining and leaving validators, and the membership rules.",
  params: z.strictObject({
    publicKey: hashParam("Validator key").optional().describe("Only this validator"),
  }),
  result: z.strictObject({
    height: height("Height of the newest block"),
    members: z.array(MemberView).describe("The validators, including those that join or have left"),
    signedRecently: z
      .array(hash("Validator key"))
      .optional()
      .describe("The validators that sign now, as validators.signedRecently of /status"),
    validatorBond: z.strictObject(amountFields).describe("Bond of a new Bronze validator"),
    minValidators: z.int().describe("Exits that would leave fewer validators are rejected"),
    setChanges: z.int().describe("Joins and exits in this epoch"),
    maxSetChanges: z.int().describe("Maximum joins and exits per epoch"),
    nextEpoch: height("First height of the next epoch"),
    admissionKey: hash("Public key that signs admissions")
      .optional()
      .describe("If absent, anyone who locks the bond may join. If all digits are f, nobody may"),
    admitsByVote: z
      .boolean()
      .optional()
      .describe("True if a quorum admits validators. Nobody holds admissionKey then"),
  }),
  handle(api, { publicKey }) {
    const head = api.head();
    const { members, setChanges } = head.validatorState;
    const params = currentParams(api);
    const { validatorBond, minValidators, admissionKey } = params;
    const views = members.map((member) => memberView(api, member));
    const epoch = Math.floor(head.height / EPOCH_BLOCKS);
    return {
      height: head.height,
      members: views.filter(
        (view) => publicKey === undefined || [view.publicKey, view.formerKey].includes(publicKey),
      ),
      ...(api.signedRecently && { signedRecently: [...api.signedRecently()] }),
      validatorBond: amounts(validatorBond),
      minValidators,
      // Counts the next block's epoch, because a request sent now is checked against that one.
      setChanges: head.height % EPOCH_BLOCKS === 0 ? 0 : setChanges,
      maxSetChanges: mostChanges(head.validatorState, params),
      nextEpoch: (epoch + 1) * EPOCH_BLOCKS + 1,
      ...(admissionKey === undefined ? {} : { admissionKey: toHex(admissionKey) }),
      ...(admitsByVote(params) && { admitsByVote: true }),
    };
  },
});

function finalHeader(api: NodeApi, at: Height): CertifiedHeader {
  const certified = storedHeader(api, at);
  if (certified === undefined) throw notFound(`no block at height ${at}${keptFrom(api)}`);
  return certified;
}

/**
 * The validators of a block. The state has them for as long as evidence could convict them. An older block may still
 * have the set of the genesis, or the oldest set of the state.
 */
function setOf(api: NodeApi, { height: at, validatorsHash }: BlockHeader): ValidatorSet {
  const head = api.head();
  const oldest = oldestEvidenceHeight(head.validatorState, head.height + 1, api.genesis.parameters);
  if (at >= oldest) return validatorsAt(head, at);
  const set = [validatorsAt(head, oldest), validatorSetOf(api.genesis)].find((one) =>
    equalBytes(validatorsHashOf(one), validatorsHash),
  );
  if (set !== undefined) return set;
  throw notFound(
    `validators are known only for heights above ${oldest - 1}; archives forget older ones too`,
  );
}

const getCommit = defineMethod({
  name: "getcommit",
  summary: "The certificate that made a block final: who signed it, with the signatures.",
  params: z.strictObject({ height: height("Height, at least 1") }),
  result: z.strictObject({
    height: height("Height"),
    round: z.int().describe("Round that decided the block"),
    blockhash: hash("Block that it commits"),
    validators: z.int().describe("Size of the set of that height"),
    signers: z
      .array(
        z.strictObject({
          publicKey: hash("Validator key"),
          signature: z
            .string()
            .regex(/^[0-9a-f]{128}$/)
            .describe("Ed25519 signature as hex"),
        }),
      )
      .describe("The validators in the certificate"),
  }),
  handle(api, params) {
    const { header, certificate } = finalHeader(api, params.height);
    const set = setOf(api, header);
    const signatures = certificate.signatures.values();
    return {
      height: params.height,
      round: certificate.round,
      blockhash: toHex(certificate.blockHash),
      validators: set.length,
      signers: set.flatMap(({ publicKey }, index) => {
        const signature = certificate.signers[index] === true ? signatures.next().value : undefined;
        return signature === undefined
          ? []
          : [{ publicKey: toHex(publicKey), signature: toHex(signature) }];
      }),
    };
  },
});

const getLightBlock = defineMethod({
  name: "getlightblock",
  summary: "A block's header, its certificate and its validators: what a light client checks.",
  params: z.strictObject({ height: height("Height, at least 1") }),
  result: z.strictObject({
    hex: z.string().describe("SSZ of header, certificate and validators"),
  }),
  handle(api, params) {
    const { header, certificate } = finalHeader(api, params.height);
    const validators = setOf(api, header);
    return { hex: toHex(encodeLightBlock({ header, certificate, validators })) };
  },
});

export const VALIDATOR_METHODS = [getValidators, getCommit, getLightBlock];
