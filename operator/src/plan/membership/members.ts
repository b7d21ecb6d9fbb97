/**
 * Who the members are, and each validator's state on the chain. Before there is a genesis the spec defines the
 * validators; afterwards the roster does (docs/design/rollouts.md#scaling). Full nodes follow the spec or their
 * TimeCoinGroup.
 */
import type { TimeCoinNetwork } from "../../api/network.ts";
import { VALIDATOR_GROUP } from "../../api/network-spec.ts";
import type { GenesisFacts } from "../../desired/context.ts";
import { type Member, memberOf, validatorNamed } from "../../desired/names.ts";
import type { ChainState, GenesisState } from "../facts.ts";
import { groupSlotsOf } from "./shares.ts";

/** The members of the network, validators first, in the order of their numbers. `scaleOf`: the size of a group whose spec has none. */
export function membersOf(
  network: Pick<TimeCoinNetwork, "spec">,
  genesis: GenesisState,
  scaleOf: (group: string) => number = () => 1,
): readonly Member[] {
  const { validators, fullNodes } = network.spec;
  const voting =
    genesis.state === "Present"
      ? genesis.genesis.roster.validators.map(({ name, group, keyNumber }) => ({
          ...validatorNamed(name, group),
          ...(keyNumber === undefined ? {} : { keyNumber }),
        }))
      : groupSlotsOf(validators).map((group, i) =>
          validatorNamed(`${VALIDATOR_GROUP}-${i}`, group),
        );
  return [
    ...voting,
    ...fullNodes.flatMap(({ name, replicas }) =>
      Array.from({ length: replicas ?? scaleOf(name) }, (_, i) => memberOf(name, i, "FullNode")),
    ),
  ];
}

/** An entry of the chain's list of validators; what is absent has not happened. */
export interface ListedValidator {
  readonly publicKey: string;
  /** The key that it had before. */
  readonly formerKey?: string | undefined;
  /** The first height of the key that replaced it. */
  readonly signsFrom?: number | undefined;
  readonly nodeId?: string | undefined;
  readonly rewardsTo?: string | undefined;
  readonly from?: number | undefined;
  readonly until?: number | undefined;
  readonly convictedAt?: number | undefined;
}

/** The chain's list as it was at a height. */
export interface ValidatorList {
  readonly height: number;
  readonly members: readonly ListedValidator[];
}

/** The state of the validator with this key. */
export function chainStateOf(
  { height, members }: ValidatorList,
  publicKey: string,
  genesis: Pick<GenesisFacts, "validators">,
): ChainState {
  const listed = members.find((each) => [each.publicKey, each.formerKey].includes(publicKey));
  if (listed === undefined) {
    // The chain drops validators from its list long after they have left.
    return genesis.validators.some((each) => each.publicKey === publicKey) ? "Left" : "New";
  }
  const { from, until, convictedAt } = listed;
  if (convictedAt !== undefined) return "Ejected";
  if (until !== undefined) return until <= height ? "Left" : "Leaving";
  return from === undefined ? "Registered" : "Voting";
}

/** Those that vote in one of the next blocks. */
export const votersIn = ({ height, members }: ValidatorList): readonly ListedValidator[] =>
  members.filter(
    ({ from, until = Number.POSITIVE_INFINITY }) => from !== undefined && until > height,
  );
