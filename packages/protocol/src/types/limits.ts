// The protocol's bounds. Every schema list, frame and buffer takes its bound from here, so a decoder can reject input
// before it allocates.

export const MAX_VALIDATORS = 256;
/** A set of more validators is large: it defaults to one block per second, relays its votes and sends fewer frames. */
export const FAST_VALIDATORS = 31;
/** Counts current validators, registered ones, and former ones whose bond is still held. */
export const MAX_MEMBERS = 1_024;
/** The admissions and removals that one validator may approve at a time. */
export const MAX_MEMBER_APPROVALS = 16;
/** Validator sets are known at least this far back. A starting node needs them to find its own signatures. */
export const MIN_EVIDENCE_AGE_BLOCKS = 100;
/** Long enough that a restart or a short repair does not remove a validator. */
export const MIN_SILENT_BLOCKS = 100;
/** Applies to every duration in a genesis, including the reward slot. */
export const MAX_GENESIS_DURATION_MS = 3_600_000;
/**
 * The most signer counts that valid blocks can leave in a state. The state root covers them, so none may be dropped
 * early.
 *
 * The first block of a slot keeps only the counts of current members' keys. Every other count belongs to a key whose
 * signature is in a block of the slot, and that key stays a member for at least MIN_EVIDENCE_AGE_BLOCKS blocks from
 * then. So each counted key is in the member list after the slot's first block, after every hundredth block from there,
 * or at the head. A list has at most two keys per member. Block times rise strictly, so a slot has at most one block
 * per millisecond.
 */
export const MAX_SIGNER_COUNTS =
  2 * MAX_MEMBERS * (MAX_GENESIS_DURATION_MS / MIN_EVIDENCE_AGE_BLOCKS + 1);
/** Block hashes that the state holds, besides that of the head. */
export const RECENT_BLOCKS = 19;
export const MAX_TX_INPUTS = 512;
export const MAX_TX_OUTPUTS = 512;
export const MAX_TX_PAYLOAD_BYTES = 1024;
export const MAX_TX_BYTES = 64 * 1024;
export const PAYMENT_ID_BYTES = 16;
export const ORDER_HASH_BYTES = 8;
export const REFERENCE_BYTES = 16;
/** A block holds no transaction that expires later than this after it. */
export const MAX_TX_LIFETIME_MS = 7 * 86_400_000;
/** How long the marker of a named payment outlasts its expiry: enough for a monthly job to be repeated. */
export const NAMED_MARKER_MS = 35 * 86_400_000;
/** The same for any other payment: enough for its payer to learn the result. */
export const UNNAMED_MARKER_MS = 60_000;
/** What does not fit waits for the next block. */
export const MAX_BLOCK_EVIDENCE = 256;
export const MAX_LATE_PRECOMMITS = 256;
/** A horizon takes a checkpoint this often within its time limit, and so holds at most this many. */
export const HORIZON_CHECKPOINTS = 8;
export const MAX_BLOCK_TXS = 5_000;
/** Block body limit of the ledger rule; genesis may lower it. */
export const MAX_BLOCK_BYTES = 1024 * 1024;
/** A part of a proposed block ends with the transaction that brings it to this size. */
export const BLOCK_PART_BYTES = 16 * 1024;
/** One WebSocket message. A block, a PoLC and a proposal fit easily. */
export const MAX_FRAME_BYTES = 2 * 1024 * 1024;
export const MAX_SYNC_BLOCKS = 64;
/** The limit on a sync response, whatever was requested. */
export const MAX_SYNC_ANSWER_BYTES = 1536 * 1024;
export const MAX_TX_IDS = 1_000;
export const MAX_PEER_ADDRESSES = 64;
export const MAX_PEER_ADDRESS_BYTES = 300;
export const MAX_CHAIN_ID_BYTES = 48;
export const MAX_ALLOCATIONS = 4_096;
/** The chunks of inherited coins, each of which is the body of one block. Chunks of markers have no limit. */
export const MAX_STATE_CHUNKS = 4_096;
/** The transactions of a chunk that pays out coins, and those with markers in a chunk of markers. */
export const COIN_CHUNK_TXS = 16;
export const MARKER_CHUNK_TXS = 240;
/** An unspent output in a chunk of a snapshot: txid, index, value, address, height. */
export const OUTPUT_RECORD_BYTES = 72;
export const MAX_CHUNK_OUTPUTS = 8_192;
/** The most that a manifest lists itself. A larger snapshot lists its chunks in parts. */
export const MAX_SNAPSHOT_CHUNKS = 900;
/** A part is sent in place of a chunk's records, and is no larger than they may be. */
export const MAX_PART_CHUNKS = 256;

/** Most addresses in `from`, and in `to`, of a listed payment. gettransaction has all of them. */
export const MAX_PARTIES = 16;
