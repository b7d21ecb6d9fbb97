// Keeps a node, and its network, from running into rules that a release cannot execute
// (docs/design/ledger.md#rule-changes).
// - This node exits before the first height of a version that it lacks.
// - Older releases reject a block with an approval. Until the chain has one, this node admits one only if every other
//   validator has announced support by its peer protocol version. Proposals and prevotes follow what the validators
//   report to each other (support-reports.ts), because a Byzantine one chooses its links.

import { equalBytes } from "@timecoin/protocol/codec/bytes";
import { isApproval } from "@timecoin/protocol/codec/member-request";
import type { Round, Transaction, Validator } from "@timecoin/protocol/types/chain";
import { CodedError } from "@timecoin/protocol/types/errors";
import {
  type ActiveRules,
  isBeforeVotes,
  NEWEST_RULES,
  type RuleChange,
  rulesVersionOf,
} from "@timecoin/protocol/types/rules";
import type { Log, NodeSigner, Peer } from "../../ports.ts";
import type { ChainState } from "../chain/chain-state.ts";
import type { Feature, MessageOf } from "../feature.ts";
import type { PeerBook } from "./peer-book.ts";
import { SupportReports, type SupportReportsOptions } from "./support-reports.ts";

/** The first peer protocol whose nodes count votes on the rules. */
const VOTING_PROTOCOL = 5;
/** A peer that is further behind than this catches up before it relays transactions. */
const SETTLING_BLOCKS = 200;

export interface RuleSupportOptions extends SupportReportsOptions {
  readonly chain: Pick<
    ChainState,
    "head" | "lastCommit" | "validators" | "validatorsAt" | "selfIndex"
  >;
  readonly peers: Pick<PeerBook, "all" | "get" | "validators">;
  readonly identity: Pick<NodeSigner, "nodeKey">;
  readonly log: Log;
  /** Treats every validator as if it had announced support. */
  readonly assumeRuleSupport?: boolean | undefined;
}

export class RuleSupport implements Feature<"ruleSupport"> {
  readonly #options: RuleSupportOptions;
  readonly #reports: SupportReports;
  #scheduled: RuleChange | undefined;
  #active: ActiveRules | undefined;

  constructor(options: RuleSupportOptions) {
    this.#options = options;
    this.#active = options.chain.head.validatorState.rules?.active;
    this.#reports = new SupportReports(options);
  }

  onMessage(sender: Peer, { isComplete }: MessageOf<"ruleSupport">): undefined {
    this.#reports.received(sender, isComplete);
  }

  onDisconnect(peerId: string): void {
    this.#reports.disconnected(peerId);
  }

  onTick(): void {
    const { head, selfIndex } = this.#options.chain;
    if (selfIndex !== undefined && isBeforeVotes(head.validatorState))
      this.#reports.publish(this.missingValidators.length === 0);
  }

  /** The validators that keep the first approval out of the chain. */
  get missingValidators(): readonly Validator[] {
    const { chain, peers, identity, assumeRuleSupport } = this.#options;
    if (assumeRuleSupport === true || !isBeforeVotes(chain.head.validatorState)) return [];
    const announced = peers.all().filter(({ peer }) => peer.version >= VOTING_PROTOCOL);
    const known = [identity.nodeKey, ...announced.map(({ peer }) => peer.nodeKey)];
    const missing: Validator[] = [];
    for (const validator of [...chain.validators, ...chain.validatorsAt(chain.head.height + 2)]) {
      if (known.some((key) => equalBytes(key, validator.nodeKey))) continue;
      known.push(validator.nodeKey);
      missing.push(validator);
    }
    return missing;
  }

  /** False from the first approval of a change until peers have had time to activate it. */
  get areRulesSettled(): boolean {
    const { height, validatorState } = this.#options.chain.head;
    if (validatorState.rules === undefined) return true;
    const { approvals, scheduled, active } = validatorState.rules;
    const isNew = active.since > 0 && height < active.since + SETTLING_BLOCKS;
    return approvals.length === 0 && scheduled === undefined && !isNew;
  }

  /** Why this transaction may not be admitted yet. */
  refuse({ body }: Transaction): string | undefined {
    const missing = isApproval(body.payload) ? this.missingValidators.length : 0;
    if (missing === 0) return undefined;
    const total = this.#options.chain.validators.length;
    return `the first vote on the rules needs every validator's support: ${missing} of ${total} are not connected to this node, or run a release without rule changes`;
  }

  /**
   * Whether this node's block of this round may have the transaction. Most rounds have no first approval, so that
   * validators which refuse it can still decide the height. Round 0 may have one. So may the round that decided the
   * last block, because slow links can make every round 0 fail.
   */
  mayPropose(tx: Transaction, round: Round): boolean {
    if (!this.#needsSupport(tx)) return true;
    // Every validator leads in turn, so all repeat their reports, and only while an approval waits.
    this.#reports.repeat();
    const isDue =
      round === 0 || (round === this.#options.chain.lastCommit?.round && this.#reports.doAllReport);
    return isDue && this.missingValidators.length === 0 && this.#reports.isConfirmedByQuorum;
  }

  /** Whether this node may prevote a new block with this transaction. */
  mayPrevote(tx: Transaction): boolean {
    if (!this.#needsSupport(tx)) return true;
    return this.missingValidators.length === 0 || this.#reports.isConfirmedByHonest;
  }

  #needsSupport({ body }: Transaction): boolean {
    const { chain, assumeRuleSupport } = this.#options;
    return (
      assumeRuleSupport !== true &&
      isBeforeVotes(chain.head.validatorState) &&
      isApproval(body.payload)
    );
  }

  /**
   * Call it before each height begins. Logs changes of the rules.
   * @throws CodedError RULES_UNSUPPORTED.
   */
  requireNextRules(): void {
    const { chain, log } = this.#options;
    const { height, validatorState } = chain.head;
    const { scheduled, active } = validatorState.rules ?? {};
    const version = rulesVersionOf(validatorState);
    if (version > NEWEST_RULES) {
      const reason = `block ${height + 1} follows rules version ${version}, and this release has the versions up to ${NEWEST_RULES}`;
      throw new CodedError("RULES_UNSUPPORTED", reason, { details: { height, version } });
    }
    if (active !== undefined && active.since !== (this.#active?.since ?? 0))
      log.info({ version, height: active.since }, "changed rules are active");
    if (scheduled !== undefined && scheduled !== this.#scheduled) {
      const fields = { version: scheduled.version, height: scheduled.activationHeight };
      if (scheduled.version <= NEWEST_RULES) log.info(fields, "a change of the rules is scheduled");
      else
        log.error(
          { ...fields, code: "RULES_UNSUPPORTED" },
          "this release lacks the scheduled rules: upgrade it, or it exits before their first block",
        );
    }
    this.#scheduled = scheduled;
    this.#active = active;
  }
}
