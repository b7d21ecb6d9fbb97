// Follows the changes of the chain's rules (docs/design/ledger.md#rule-changes). It logs them, and makes the node exit
// before the first height of a version that this release lacks.

import { CodedError } from "@timecoin/protocol/types/errors";
import {
  type ActiveRules,
  NEWEST_RULES,
  type RuleChange,
  rulesVersionOf,
} from "@timecoin/protocol/types/rules";
import type { Log } from "../../ports.ts";
import type { ChainState } from "./chain-state.ts";

/** A peer that is further behind than this catches up before it relays transactions. */
const SETTLING_BLOCKS = 200;

export interface RuleWatchOptions {
  readonly chain: Pick<ChainState, "head">;
  readonly log: Log;
}

export class RuleWatch {
  readonly #options: RuleWatchOptions;
  #scheduled: RuleChange | undefined;
  #active: ActiveRules | undefined;

  constructor(options: RuleWatchOptions) {
    this.#options = options;
    this.#active = options.chain.head.validatorState.rules?.active;
  }

  /** False from the first approval of a change until peers have had time to activate it. */
  get areRulesSettled(): boolean {
    const { height, validatorState } = this.#options.chain.head;
    if (validatorState.rules === undefined) return true;
    const { approvals, scheduled, active } = validatorState.rules;
    const isNew = active.since > 0 && height < active.since + SETTLING_BLOCKS;
    return approvals.length === 0 && scheduled === undefined && !isNew;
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
