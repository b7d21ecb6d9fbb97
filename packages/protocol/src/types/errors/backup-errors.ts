// Errors of `timed backup` and `timed state`: of the node that is backed up, of the bucket, and of a backup in it.

import { entry } from "./error-entry.ts";

export const BACKUP_ERRORS = {
  BACKUP_SOURCE_FAILED: entry(
    "The node did not send its whole chain. No backup was made.",
    "Check that --from is the node's operations port, and that the node runs and has a block. Then try again, or use another node.",
  ),
  BACKUP_SOURCE_BUSY: entry(
    "The node is sending its chain to another backup.",
    "Try again when that one has ended, or use another node. A node gives up on a receiver that has read nothing for two minutes.",
  ),
  BACKUP_SOURCE_DENIED: entry(
    "The backup token is missing, or is not this node's.",
    "Pass this node's key with --node-key-file, or what `timed backup token` prints for that key with --token-file.",
  ),
  BACKUP_SOURCE_UNSUPPORTED: entry(
    "The address does not serve backups in the format of this release.",
    "Give --from the operations port of a node, and run the command with the node's release. Upgrade a node that cannot serve backups.",
  ),
  BACKUP_LOAD_REFUSED: entry(
    "The node does not take old blocks. Its chain is unchanged.",
    "Remove the cause that the message names, and run the command again. It continues at the node's lowest block.",
  ),
  BUCKET_UNREACHABLE: entry(
    "The S3 endpoint, STS or a proxy gave no usable response, also after retries.",
    "Check the address in the message, the network and the store's health. For a certificate of a private authority, pass --ca-file.",
  ),
  BUCKET_DENIED: entry(
    "The store, STS or a proxy refused the credentials or the request.",
    "Check the access key, its secret and its session token, or the role's trust policy. They need s3:ListBucket and s3:GetObject; to make backups also s3:PutObject and s3:DeleteObject. If the bucket's policy demands encryption, pass --sse.",
  ),
  BUCKET_MISCONFIGURED: entry(
    "The bucket, endpoint, region or credentials are missing or do not fit together.",
    "Correct what the message names. The bucket must exist: timed creates none.",
  ),
  BACKUP_NOT_FOUND: entry(
    "The bucket has no such backup of this chain.",
    "Check the prefix in --bucket and --genesis-hash. `timed backup list` shows the backups.",
  ),
  BACKUP_INCOMPLETE: entry(
    "The backup lacks an object: it is still being written, was interrupted, or is being deleted.",
    "Choose a verified backup from `timed backup list`, and pass its --id.",
  ),
  BACKUP_DAMAGED: entry(
    "An object of the backup is not what was written. The node's chain is unchanged.",
    "Choose another backup from `timed backup list`, and pass its --id. Make a new backup, and find out what changed the object.",
  ),
  BACKUP_UNREADABLE: entry(
    "The store lists the backup, but refuses to return one of its objects. The node's chain is unchanged.",
    "Check that the credentials have s3:GetObject and may use the object's KMS key, and that the object is not archived. Or choose another backup from `timed backup list`, and pass its --id.",
  ),
  BACKUP_FOREIGN: entry(
    "The backup, the node or the data directory belongs to another chain than --genesis-hash names. Nothing was changed.",
    "Check the hash against a source that you trust. Then use a backup, node or directory of that chain.",
  ),
  BACKUP_LEFT_OUT: entry(
    "An earlier restore left out the newest blocks in the bucket. If the chain continued without them, they must not come back. Nothing was changed.",
    "Name the last block with --until-height: that of the earlier restore, or the newest.",
  ),
  BACKUP_BLOCKS_LOST: entry(
    "The bucket has lost old blocks, or the node has pruned blocks before they were uploaded. The state and the later blocks can still be restored.",
    "Put the objects back, or make a backup from a node that has those blocks. A directory chain.before-restore-N may have them. To give the blocks up, pass --discard-old-blocks to `create`. Check that no lifecycle rule expires objects.",
  ),
  BACKUP_DELETE_FAILED: entry(
    "An old backup could not be deleted. The newer ones are not affected.",
    "Check that the key has s3:DeleteObject, and that no policy of the bucket forbids deletion. The next backup tries again, as does `timed backup prune`.",
  ),
  BACKUP_MARK_TAKEN: entry(
    "The mark has another holder, so the permission that it stands for has been used.",
    "Do not use that permission again. For spec.restore, make sure that no other node runs with the validators' keys, and make a new request.",
  ),
  BACKUP_CHAIN_WENT_ON: entry(
    "A backup has a block after --backups-until, so validators were running then. No mark was made.",
    "Find those validators, and stop them before you continue the chain elsewhere.",
  ),
  GENESIS_STATE_INVALID: entry(
    "A file of an inherited state is missing or damaged, or the genesis names another state.",
    "Use the directory from which the genesis was created. `timed state create` writes the same files again from the block in the genesis's `state`.",
  ),
  GENESIS_STATE_UNSENT: entry(
    "A node did not accept an inherited state in time. The other nodes got it.",
    "Check that --to is the node's operations port, and that the node runs this release. Then run the command again.",
  ),
  BACKUP_INTERRUPTED: entry(
    "A signal stopped the command. Existing backups and the node's chain are unchanged.",
    "Run it again.",
  ),
} as const;
