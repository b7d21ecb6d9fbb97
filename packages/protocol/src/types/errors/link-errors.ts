// Error codes of peer links, the write-ahead log, signing and the data directory.

import { type ErrorEntry, entry } from "./error-entry.ts";

export const LINK_ERRORS = {
  // peers
  PEER_ADDRESS_INVALID: entry(
    "A peer address is not of the form nodeId@host:port.",
    "Write 40 hex digits, @, a host name or address ([...] around IPv6), a colon and the port.",
  ),
  PEER_GENESIS_MISMATCH: entry(
    "The peer has a different genesis file for the same chain id.",
    "Compare `time-cli genesis hash` on both nodes; replace the wrong genesis file. The file of a network that began with rules version 0 needs a type (docs/guides/standalone/migrating.md).",
  ),
  PEER_CHAIN_MISMATCH: entry(
    "The peer belongs to another chain.",
    "Remove its address from p2p.peers, or check the genesis file of both nodes.",
  ),
  PEER_PROTOCOL_VERSION: entry(
    "The peer uses a different version of the peer protocol.",
    "Upgrade the older of the two nodes, one release at a time. A node of 0.4.0 links only to nodes of 0.3.0 or newer.",
  ),
  PEER_IDENTITY: entry(
    "The peer did not prove that it has the expected node id.",
    "Check the node id in p2p.peers against the peer's node key. If both are right, something is intercepting the connection.",
  ),
  PEER_SELF: entry(
    "The address leads to this node itself, or p2p.refuse lists this node.",
    "Remove this node's id from p2p.refuse, or its address from p2p.peers.",
  ),
  PEER_HANDSHAKE_TIMEOUT: entry(
    "The peer did not complete the handshake in time.",
    "Check that the port is a node's P2P port and that the network between the two is not overloaded.",
  ),
  PEER_HANDSHAKE_FAILED: entry(
    "The other side does not speak the peer protocol (TLS 1.3 and WebSocket), or closed the connection too early.",
    "Check that the port is a node's P2P port; look at the other side's log for its reason.",
  ),
  PEER_UNREACHABLE: entry(
    "The peer's address is unreachable.",
    "Nothing to do if the peer is down: the node keeps retrying. Otherwise check the host name, port and firewall.",
  ),
  PEER_FRAME_TOO_LARGE: entry(
    "A message exceeds the maximum frame size.",
    "Upgrade the sender; the link was closed.",
  ),
  PEER_MALFORMED: entry(
    "A message violates the link protocol: it is empty, is not binary, or is not the expected hello.",
    "Upgrade the sender; the link was closed.",
  ),
  PEER_TOO_MANY: entry(
    "The node has reached its limit of links or pending handshakes, in total or from one address.",
    "Raise p2p.maxInbound or p2p.maxPerIp if the peers are wanted.",
  ),
  PEER_SLOW: entry(
    "The peer read its messages too slowly and was disconnected.",
    "Check the peer's CPU and the network. The link reconnects automatically.",
  ),
  PEER_SILENT: entry(
    "The peer sent nothing for two minutes and was disconnected.",
    "Check whether the peer's host runs and can be reached. The link reconnects automatically.",
  ),
  PEER_BANNED: entry(
    "The peer is refused: temporarily because it broke a rule, or permanently because p2p.refuse lists it.",
    "The log gives the reason at the time of the ban, which expires automatically. Or remove the peer from p2p.refuse.",
  ),
  PEER_DUPLICATE: entry(
    "A link to this peer already exists. The second one was closed.",
    "Nothing to do; if it repeats, two processes use the same node key.",
  ),
  PEER_REPLACED: entry(
    "The peer opened a new link, so the old one was closed.",
    "Nothing to do; if it repeats, two processes use the same node key.",
  ),
  PEER_CLOSED: entry(
    "The peer closed the link, or it broke.",
    "Nothing to do: the node redials it.",
  ),
  PEER_DISCONNECTED: entry(
    "The other node closed the link deliberately.",
    "Look at the other node's log for its reason.",
  ),
  PEER_STOPPING: entry("The peer is shutting down.", "Nothing to do."),
  BAN_TARGET_INVALID: entry(
    "The ban target is neither a node id nor an address.",
    "Give 40 hex digits, an address (10.1.2.3) or an address range (10.1.2.0/24, 2001:db8::/64).",
  ),
  BAN_DURATION_INVALID: entry(
    "A ban's duration must be a positive whole number of milliseconds, at most ten years.",
    "Give a duration within these bounds.",
  ),
  BANS_FULL: entry(
    "The list of manual bans is full.",
    "Lift some (`time-cli list-banned` shows them), or ban an address range instead of single addresses.",
  ),
  P2P_FILE_UNREADABLE: entry(
    "The saved bans or peer addresses cannot be read. The node started without them.",
    "The file is rewritten automatically. Set any manual bans again, and check the disk.",
  ),
  P2P_FILE_UNWRITABLE: entry(
    "The bans or peer addresses cannot be saved. They stay in effect until the node stops.",
    "Check the data directory's free space and permissions.",
  ),
  PEERS_FILE_UNREADABLE: entry(
    "The file that p2p.peersFile names cannot be read. The node keeps the peers that it last read, unless the file is deleted.",
    "Check the path and its permissions. It must be a plain file of at most 1 MiB. The node reads it again by itself.",
  ),
  PEERS_FILE_LINE: entry(
    "A line of p2p.peersFile is ignored. The other lines apply, and its peer keeps the address that it had.",
    "Write one nodeId@host:port or nodeId per line, each node id once, and # before a comment.",
  ),
  P2P_PORT_IN_USE: entry(
    "Another process is listening on the P2P port.",
    "Stop it (`ss -ltnp` shows which), or set another p2p.port.",
  ),
  P2P_LISTEN_FAILED: entry(
    "The node cannot listen on its P2P address.",
    "Set p2p.host to an address of this machine, and a port that this user may open.",
  ),
  // write-ahead log and signing
  WAL_CORRUPT: entry(
    "The write-ahead log is damaged before its end.",
    "Nothing urgent: the log was moved to wal.damaged, and the validator signs only above the height that it last signed. Check the disk.",
  ),
  WAL_VERSION: entry(
    "The write-ahead log has a format that this binary does not know.",
    "Run the release that wrote it. Do not delete the log: it records what this validator has voted for.",
  ),
  FORMAT_VERSION: entry(
    "A stored file has a format version that this release does not read. The file was not changed.",
    "Run the release that wrote it. Never remove a sign state or a halt marker. Removing peers.json loses only the saved addresses.",
  ),
  WAL_DISK_FULL: entry(
    "The disk is full: the write-ahead log cannot grow.",
    "Free space or enlarge the volume, then restart.",
  ),
  WAL_TOO_LARGE: entry(
    "The write-ahead log of one height reached its size limit. The node follows that height without voting.",
    "The height has been undecided for a very long time: check the quorum. The node resumes signing at the next height.",
  ),
  WAL_IO: entry(
    "The write-ahead log cannot be read or written.",
    "Check the disk, the directory and its permissions, then restart.",
  ),
  SIGN_CONFLICT: entry(
    "A different message was already signed at this height, round and step. Signing this one would be a double sign.",
    "Nothing to do: nothing was signed twice. If it repeats, look for a second process with the same key.",
  ),
  SIGN_REGRESSION: entry(
    "The height, round and step are earlier than the last one signed, or the height is at or below the signing floor.",
    "Nothing to do: nothing was signed twice. The validator resumes signing once the chain is past that point.",
  ),
  SIGN_STATE_DAMAGED: entry(
    "The sign state cannot be read, so nothing may be signed.",
    "Restore it only from this same node. Otherwise move it away and set keys.signAboveHeight to at least the network's current height.",
  ),
  SIGN_STATE_KEPT: entry(
    "The key already has a sign state, so `timed init` ignores --signed-up-to.",
    "Start the node. If it still signs nothing, `self.notSigning` in its /status says why. If the whole chain was restored to an earlier block, every validator needs an empty data directory, and may then sign twice: follow docs/guides/standalone/bucket.md#if-every-node-was-lost.",
  ),
  SIGN_STATE_MISSING: entry(
    "The chain shows that this key has signed, but its sign state is missing or belongs to another key.",
    "Make sure that no other process uses the key. If you have this node's latest sign state, put it back. Otherwise stop the node and run `timed init --signed-up-to H`, where H is at least the network's current height and the key has signed nothing above it. Or start with an empty data directory.",
  ),
  SIGN_STATE_OLD: entry(
    "The chain has a signature by this key that is newer than its sign state. The sign state is an old copy, or the key is in use elsewhere.",
    "Make sure that no other process uses the key. If you have this node's latest sign state, put it back. Otherwise set keys.signAboveHeight to at least the network's current height, or start with an empty data directory.",
  ),
  SIGN_STATE_UNKNOWN: entry(
    "The node was started without a sign state, so what its key has signed is unknown.",
    "If data was lost and the chain is running, do nothing: the node resumes signing consensus.doubleSignCheckHeight blocks after it has caught up. For a new validator, stop the node, run `timed init --signed-up-to 0`, and start it. In general, if the key has certainly signed nothing above height H, run `timed init --signed-up-to H`.",
  ),
  INIT_STATE_LOST: entry(
    "A party's node has its genesis and no sign state for it, so its key may have signed. Nothing was changed.",
    "Start the node with `timed run`, and on an old or pruned chain with --trust. It signs ten blocks after it has caught up.",
  ),
  INIT_WITHOUT_KEY: entry(
    "The configuration has no validator key, so there is no sign state to initialize.",
    "Set keys.validatorKeyFile if this node should be a validator. A full node needs no `timed init`.",
  ),
  SIGN_DISK: entry(
    "The sign state cannot be written to disk, so nothing is signed.",
    "Check the disk's space and permissions, then restart.",
  ),
  CHAIN_FORKED: entry(
    "Two certified blocks exist at one height: the chain was restored to an earlier block without this node or its peer, or more than f validators broke the protocol. The node has halted permanently.",
    "`timed halt show` lists who signed both. Agree with the other operators on which chain continues: the restored one, or otherwise usually a new genesis from the last common block. Only then run `timed halt clear`. On each node that has the abandoned chain, also run `timed chain drop --keep-old` before it starts.",
  ),
  STATE_DIVERGED: entry(
    "A quorum certified a block that this node's ledger rejects. Either this node's state differs from theirs (corruption that no checksum detects, or a different version of the rules), or more than f validators broke the protocol. The node has halted permanently.",
    "`timed halt show` names the block. If the other nodes keep running, this node is at fault: check its version, disk and memory, then run `timed halt clear`, which sets its chain aside so that the next start syncs it again. If all nodes halt at this block, keep the data directories and coordinate with the other operators.",
  ),
  NODE_HALTED: entry(
    "The data directory has a halt marker: this node saw two certified blocks at one height, or a certified block that its ledger rejects. It must not sign.",
    "`timed halt show` prints what it saw, and what to do before `timed halt clear`.",
  ),
  DATA_DIR_LOCKED: entry(
    "Another process is using the data directory.",
    "Stop that process, or give each node its own data directory.",
  ),
  DATA_DIR_LOCK_DAMAGED: entry(
    "The lock folder in the data directory cannot be read.",
    "It holds no data. Make sure that no node is using this data directory, remove its `lock` folder, and start again. Check the disk.",
  ),
  BACKUP_UNPROVEN: entry(
    "The backup cannot be verified against the validators' signatures. The node's chain is unchanged.",
    "Use another backup, or restore from peers. If the backup only lacks old blocks, compare the hash of its last block with a source that you trust, and pass it as --last-hash.",
  ),
  BACKUP_REFUSED: entry(
    "The chain was not copied or read. Any existing chain or backup is unchanged.",
    "The message says why. To save, give a path that holds no backup yet and has enough free space. To check or restore, give a backup that was saved without an error.",
  ),
  DATA_DIR_MISSING: entry(
    "The directory does not exist, or no node has ever used it.",
    "Check the path: it must be the dataDir in the node's configuration.",
  ),
  DATA_DIR_MOVED: entry(
    "`timed chain move` has moved this data directory away, or has not finished filling it.",
    "Repeat that command, and start the node in the new directory. On Kubernetes, create the Move task again.",
  ),
  MOVE_REFUSED: entry(
    "The data directory cannot be moved to this target. Nothing is lost.",
    "Follow the message, and repeat the command. The target must be empty, and large enough.",
  ),
  DATA_DIR_UNUSABLE: entry(
    "The data directory cannot be created or written.",
    "Check the path, its owner and the free space on its disk.",
  ),
} as const satisfies Record<string, ErrorEntry>;
