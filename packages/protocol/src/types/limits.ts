// The protocol's bounds, in one place. Every list in a schema, every frame and every buffer takes its
// bound from here, so a decoder can refuse before it allocates.

export const MAX_VALIDATORS = 256;
/** Validators, those that are about to be, and those whose bond is still held. */
export const MAX_MEMBERS = 1_024;
/** Validators are known back to this age: a node looks for its own signatures in the last blocks before it starts. */
export const MIN_EVIDENCE_AGE_BLOCKS = 100;
/** Of every duration in a genesis, also of the slot of rewards. */
export const MAX_GENESIS_DURATION_MS = 3_600_000;
/**
 * Counts of signatures that valid blocks can leave in a state. The state root covers them, so none may be dropped early.
 *
 * The first block of a slot keeps only the counts of its members' keys. Every other count is of a key that a block of the
 * slot carries a signature of. Such a key stays among the members for MIN_EVIDENCE_AGE_BLOCKS blocks or more, from that
 * block on. So look at the members after the slot's first block, after every hundredth from there, and at the head: each
 * counted key is in one of these lists. A list has at most two keys for each member. Block times rise strictly, so a slot
 * has at most one block for each of its milliseconds.
 */
export const MAX_SIGNER_COUNTS =
  2 * MAX_MEMBERS * (MAX_GENESIS_DURATION_MS / MIN_EVIDENCE_AGE_BLOCKS + 1);
/** Block hashes that the state holds, besides that of the head. */
export const RECENT_BLOCKS = 19;
export const MAX_TX_INPUTS = 512;
export const MAX_TX_OUTPUTS = 512;
export const MAX_TX_PAYLOAD_BYTES = 1024;
export const MAX_TX_BYTES = 64 * 1024;
/** What does not fit waits for the next block. */
export const MAX_BLOCK_EVIDENCE = 256;
export const MAX_BLOCK_TXS = 5_000;
/** Block body limit of the ledger rule; genesis may lower it. */
export const MAX_BLOCK_BYTES = 1024 * 1024;
/** One WebSocket message: a block, a PoLC and a proposal fit with room to spare. */
export const MAX_FRAME_BYTES = 2 * 1024 * 1024;
export const MAX_SYNC_BLOCKS = 64;
/** A sync answer stays this small, whatever was asked for. */
export const MAX_SYNC_ANSWER_BYTES = 1536 * 1024;
export const MAX_TX_IDS = 1_000;
export const MAX_PEER_ADDRESSES = 64;
export const MAX_PEER_ADDRESS_BYTES = 300;
export const MAX_CHAIN_ID_BYTES = 48;
export const MAX_ALLOCATIONS = 4_096;
/** An unspent output in a chunk of a snapshot: txid, index, value, address, height. */
export const OUTPUT_RECORD_BYTES = 72;
export const MAX_CHUNK_OUTPUTS = 8_192;
/** With these a manifest fits into a frame: 7.3 million unspent outputs. */
export const MAX_SNAPSHOT_CHUNKS = 900;
