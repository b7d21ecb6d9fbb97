// What the console's server sends to its page. A network's id is NAMESPACE/NAME. Every text may come from the cluster or
// the chain, and is shown as text.
// - What is not known is absent or named "unknown". It never has the value of a healthy network.
// - What is not read for each request has its age. Ages, unlike times, need no agreement between two clocks.

/** Good, in progress, needs attention, failed, or not known. The page shows each with a shape as well as a colour. */
export type Tone = "good" | "busy" | "open" | "bad" | "unknown";

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly tone: Tone;
}

export interface Quorum {
  readonly total: number;
  readonly needed: number;
  /** The validators that are known to sign, or in a halt to be ready for it. */
  readonly signing: number;
  /** Further validators that may or may not sign. */
  readonly unknown: number;
  /** How many validators the operator keeps to spare during a planned disruption. */
  readonly reserve?: number | undefined;
}

/** A network as its operator reports it. */
export interface NetworkSummary {
  readonly id: string;
  readonly name: string;
  readonly namespace: string;
  readonly chainId: string;
  readonly profile: string;
  readonly conditions: readonly Condition[];
  readonly quorum?: Quorum | undefined;
  readonly height?: number | undefined;
  readonly version?: { readonly current: string; readonly target: string } | undefined;
  readonly doing?: string | undefined;
  /** Since the operator wrote this report. Absent without one. */
  readonly reportAgeMs?: number | undefined;
  /** Why this report may be out of date, or could not be read. */
  readonly warning?: string | undefined;
}

/** Why a member may not respond. */
export interface Absence {
  /** Absent if it is a failure. */
  readonly plan?: "Starting" | "Restarting" | "Stopping" | "Fenced" | "Suspended" | undefined;
  readonly detail: string;
}

/** What is known of a member without asking it. */
export interface MemberFacts {
  readonly name: string;
  readonly role: "Validator" | "FullNode";
  readonly publicKey?: string | undefined;
  readonly nodeId?: string | undefined;
  readonly region?: string | undefined;
  readonly worker?: string | undefined;
  readonly imageTag?: string | undefined;
  readonly absence?: Absence | undefined;
}

export interface RolloutStep {
  readonly action: string;
  readonly subject: string;
  readonly why: string;
  /** Its member holds the permit to be stopped. */
  readonly isCurrent: boolean;
}

export interface OperatorWork {
  readonly doing: string;
  readonly message: string;
  /** The conditions that say why it waits, or what is wrong. */
  readonly obstacles: readonly Condition[];
  /** What remains to be done, in order. */
  readonly steps: readonly RolloutStep[];
  readonly notes: readonly string[];
  readonly help?: { readonly purpose: string; readonly command: string } | undefined;
}

/** A party of a consortium, as the operator reports it. */
export interface Party {
  /** For an Unlisted one, its owner's address. */
  readonly name: string;
  readonly kind: "Own" | "Partner" | "Unlisted";
  readonly validators: number;
  /** Absent while the operator sees no blocks. */
  readonly signing?: number | undefined;
  /** Its validators that have not approved the network's spec.rules. Absent without such a vote. */
  readonly missingApprovals?: number | undefined;
  /** It has a third or more of the validators. */
  readonly isTooLarge: boolean;
}

export interface Consortium {
  /** The party that runs this network. */
  readonly party: string;
  readonly partners: readonly { readonly name: string; readonly nodeIds: readonly string[] }[];
  /** Empty until the operator knows the validators. */
  readonly parties: readonly Party[];
  /** Whose turn it is, and how long this party waits. */
  readonly turn: string;
}

export interface Share {
  /** A party's name, or an owner's address. */
  readonly party: string;
  readonly validators: number;
  readonly percent: number;
}

/** An open admission or removal. */
export interface MemberVote {
  readonly kind: "Admit" | "Remove";
  readonly name?: string | undefined;
  readonly party?: string | undefined;
  readonly nodeId: string;
  readonly publicKey?: string | undefined;
  /** Whether this network approves it. Only the operator knows. */
  readonly isWanted?: boolean | undefined;
  readonly approvals: number;
  /** How many more it needs. */
  readonly missing: number;
  /** The parties with a validator that does not approve it. Empty once a quorum does. */
  readonly missingFrom: readonly string[];
  /** Of all parties, after the change. The operator reports none without spec.consortium. */
  readonly shares: readonly Share[];
  /** Why it has not happened, if the approvals do not explain that. */
  readonly waiting?: string | undefined;
}

export interface NetworkFacts extends NetworkSummary {
  readonly members: readonly MemberFacts[];
  /** Absent unless the network has spec.consortium. */
  readonly consortium?: Consortium | undefined;
  /** As the operator reports them. */
  readonly votes?: readonly MemberVote[] | undefined;
  /** Absent for a devnet. */
  readonly operator?: OperatorWork | undefined;
}

/** A member's own claims. */
export interface MemberPosition {
  readonly height: number;
  /** Blocks behind the highest member. */
  readonly lag: number;
  readonly blockHash: string;
  readonly round: number;
  readonly step: string;
  readonly peers: number;
  readonly version: string;
}

/** The signer that holds a member's key, as the member reports it. */
export interface SignerView {
  /** "ID@HOST:PORT". */
  readonly address: string;
  readonly isFailing: boolean;
  /** Of the last signature; null before the first. */
  readonly delayMs: number | null;
}

export interface MemberView extends MemberFacts {
  readonly state: string;
  readonly tone: Tone;
  readonly detail: string;
  /** Absent unless it responds. */
  readonly position?: MemberPosition | undefined;
  /** Absent with a local key, too. */
  readonly signer?: SignerView | undefined;
}

/**
 * "Deciding" needs both a recent block and a quorum that is known to sign. "NoQuorum" is noticed seconds before the
 * halt that follows. "NotStarted" is a chain without a block.
 */
export type ChainState = "Deciding" | "NoQuorum" | "Halted" | "NotStarted" | "Unknown";

/** The chain as the members that respond report it. */
export interface ChainView {
  readonly genesisHash: string;
  readonly height: number;
  readonly state: ChainState;
  /** Since the last block. */
  readonly ageMs?: number | undefined;
  readonly quorum: Quorum;
  /** In a halt, the groups of members between which no link works. Absent unless there are several. */
  readonly parts?: readonly (readonly string[])[] | undefined;
}

export const isDeciding = (chain: ChainView | undefined): boolean => chain?.state === "Deciding";

/** One member's counters of the time from a payment's arrival to its commit. */
export interface FinalityCounters {
  readonly member: string;
  readonly payments: number;
  readonly waitedMs: number;
}

export interface NetworkView extends NetworkFacts {
  readonly members: readonly MemberView[];
  /** Absent if no member responds. */
  readonly chain?: ChainView | undefined;
  readonly finality?: FinalityCounters | undefined;
}

/**
 * The round trip in ms of a link that works; null without a link. A "silent" link is open, but its pings get no
 * response. An "unknown" one is new, or its member is too old to report that.
 */
export type Link = number | "silent" | "unknown" | null;

export const isMissing = (link: Link): link is "silent" | null =>
  link === null || link === "silent";

export interface LinkMatrix {
  readonly names: readonly string[];
  /** The links that each member reports, both in the order of `names`. Null for a member that does not respond. */
  readonly rows: readonly (readonly Link[] | null)[];
  /** Since the members were asked. */
  readonly ageMs: number;
}

export interface Experiment {
  readonly name: string;
  /** A verdict, or what it is doing. */
  readonly state: string;
  readonly tone: Tone;
  readonly message: string;
  readonly isRunning: boolean;
  readonly hasTimeline: boolean;
  readonly seed?: number | undefined;
  readonly startedAt?: string | undefined;
  readonly endedAt?: string | undefined;
  readonly steps: readonly string[];
  /** The position in `steps` of the one that began last. */
  readonly stepIndex?: number | undefined;
  readonly checks: readonly {
    readonly name: string;
    readonly meaning?: string | undefined;
    readonly result: "Pass" | "Fail" | "NotMeasured";
    readonly observed: string;
    readonly limit: string;
    readonly baseline?: string | undefined;
    readonly note?: string | undefined;
  }[];
}
