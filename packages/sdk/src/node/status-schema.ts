// The schema of /status, shared by the node and its clients. Fields are only ever added, and
// readers ignore unknown ones. The values are the node's own claims: a client that needs proof
// verifies certificates.

import * as z from "zod";

const hash = (what: string) =>
  z
    .string()
    .regex(/^[0-9a-f]{64}$/)
    .describe(what);
const whole = (what: string) => z.int().min(0).describe(what);

const nodeId = z.string().regex(/^[0-9a-f]{40}$/);

export const SyncState = z.enum(["starting", "catchingUp", "caughtUp"]);

export const NodeStatusSchema = z.object({
  version: z.string().describe("Version of the program"),
  commit: z
    .string()
    .optional()
    .describe(
      "Git commit that the image was built from, with -dirty if it had uncommitted changes; absent if it is unknown",
    ),
  chainId: z.string().describe("Name of the chain"),
  genesisHash: hash("Identity of the network"),
  height: whole("Last committed height; 0 before the first block"),
  blockHash: hash("Hash of that block; the genesis hash at height 0"),
  lastCommitAtMs: z
    .int()
    .nullable()
    .describe(
      "Local time of the last commit; null if there has been none since the process started",
    ),
  emptyBlockIntervalMs: whole("Time between blocks while there are no transactions"),
  rules: z
    .object({
      version: whole("Version of the rules of the next block"),
      since: whole("First block under these rules; 0 if they are those of the genesis"),
      newest: whole("Newest version that this release can execute"),
      scheduled: z
        .object({ version: whole("Its version"), height: whole("Its activation height") })
        .optional()
        .describe("A change that a quorum has approved"),
      advice: z
        .string()
        .optional()
        .describe("Set while the chain should vote for newer rules: why, and how"),
      hasVotes: z
        .boolean()
        .describe("True if releases without rule changes can no longer follow the chain"),
    })
    .describe("The chain's rules. getrules has more"),
  round: whole("Current consensus round"),
  step: z.string().describe("Step of that round"),
  timeouts: z
    .object({
      proposeMs: whole("Wait for a proposal in round 0"),
      voteMs: whole("Wait for more votes after a quorum of mixed votes, in round 0"),
    })
    .optional()
    .describe("Timeouts of the current height; they adapt to the link delay"),
  validators: z
    .object({
      count: whole("Validators of the current height"),
      total: whole("Their voting power"),
      quorum: whole("Minimum power to decide: floor(2 × total / 3) + 1"),
      signedRecently: z
        .array(hash("Validator key"))
        .max(256)
        .describe(
          "Validators that signed one of the last 3 heights, or whose late signature arrived in the last 2 s. A validator whose link has closed since then is left out",
        ),
      signedRecentlyPower: whole("Their voting power"),
      membersHash: hash(
        "Hash of the chain's validator list (getvalidators); equal on two nodes if their lists are equal",
      ).optional(),
      listHash: hash("Like membersHash, but also covers formerKey and signsFrom").optional(),
      ejected: z
        .array(
          z.object({
            publicKey: hash("Validator key"),
            nodeId: z.string().describe("Its node id"),
            height: whole("Height of the block that carries the evidence"),
            outFrom: whole(
              "First height at which it no longer votes; it stops leading one height earlier",
            ),
          }),
        )
        .max(256)
        .default([])
        .describe("Validators that have signed two conflicting messages since genesis"),
    })
    .describe("The validator set, and who signs"),
  self: z
    .object({
      nodeId: z.string().describe("Hex of the first 20 bytes of SHA-256(node key)"),
      publicKey: hash("Validator key").nullable().describe("Validator key; null if there is none"),
      nextPublicKey: hash("Validator key")
        .nullable()
        .default(null)
        .describe(
          "The key in keys.nextValidatorKeyFile; null if there is none. Once it votes, publicKey has the same value",
        ),
      validator: z.boolean().describe("True if that key votes at the current height"),
      power: whole("Its voting power; 0 if it does not vote"),
      lastSignedHeight: whole(
        "Last height that it signed, in a certificate or up to 5 s late; 0 if none is known",
      ),
      signsFrom: whole("First height that it may sign").default(1),
      signState: z
        .enum(["new", "kept", "lost"])
        .nullable()
        .default(null)
        .describe(
          "The key's sign state: new (it has never signed), kept (its last signature is known), lost (unknown, so it waits); null without a key",
        ),
      firstStartNonce: z
        .string()
        .nullish()
        .describe(
          "The nonce for POST /first-start, while the sign state is lost and nothing shows that the key has signed; otherwise null",
        ),
      signer: z
        .object({
          address: z.string().describe("ID@HOST:PORT"),
          problem: z
            .object({
              code: z.string().describe("Error code"),
              reason: z.string().describe("What failed"),
            })
            .nullable()
            .describe("Why it gives no signatures; null if it does"),
          delayMs: whole("How long the last signature took")
            .nullable()
            .describe("How long the last signature took; null before the first"),
        })
        .optional()
        .describe(
          "The signer that holds the validator key or the next one; absent with local keys",
        ),
      notSigning: z
        .string()
        .nullable()
        .default(null)
        .describe(
          "Why the validator key is not signing, and until when; null if it may sign or there is no key",
        ),
      lockedBlock: z
        .string()
        .optional()
        .describe(
          "Hash of the only block that the validator votes for, because it precommitted that block before it lost its data; absent otherwise",
        ),
      clockOffsetMs: z
        .int()
        .nullable()
        .default(null)
        .describe(
          "Median offset of the other validators' clocks from this node's, beyond what link delay explains; null with fewer than 2f samples",
        ),
    })
    .describe("This node's identity and signing state"),
  peers: z
    .object({
      connected: whole("Open links"),
      inbound: whole("Inbound links"),
      validators: whole("Links to validators"),
    })
    .describe("This node's links"),
  sync: z
    .object({
      state: SyncState.describe("Progress of block sync"),
      targetHeight: whole("Highest height that peers with a verified certificate have"),
      joining: z
        .string()
        .nullable()
        .default(null)
        .describe("The current step while the node joins by snapshot; otherwise null"),
      lowestPeerBlock: z
        .int()
        .nullish()
        .describe(
          "While no peer keeps the next block that this node needs (SYNC_PRUNED), the lowest that one keeps; otherwise null",
        ),
    })
    .describe("How far this node has caught up"),
  turn: z
    .object({
      number: whole("Block time divided by lengthMs"),
      lengthMs: z.int().min(1).describe("20 s plus ten empty-block intervals"),
      windowMs: whole("The first part of the turn, in which its holder's party may begin a stop"),
      elapsedMs: whole("Time since its start; above lengthMs while this node gets no blocks"),
      holder: nodeId
        .nullable()
        .describe("Node id of its validator; null if this node has not seen its first block"),
      own: whole("Number of a turn")
        .nullable()
        .describe("Number of this node's turn that is open or comes next; null without a vote"),
      unsteady: z
        .array(nodeId)
        .max(256)
        .describe(
          "Node ids of the validators that do not sign, or have signed for less than windowMs",
        ),
      isSilent: z
        .boolean()
        .describe("True if blocks have lacked this validator's votes for two thirds of a turn"),
    })
    .optional()
    .describe(
      "Whose turn it is to stop a validator, on a chain of several parties; absent until the process has committed a block",
    ),
  store: z
    .object({
      baseHeight: whole("Lowest height whose block is kept; 1 if all are"),
      headerBaseHeight: whole("Lowest height whose header and certificate are kept"),
      retainBlocks: whole("The setting store.retainBlocks; 0 keeps all"),
      snapshotHeight: z
        .int()
        .nullable()
        .describe("Newest snapshot on offer; null if there is none"),
    })
    .optional()
    .describe("What the node keeps of the chain"),
  disk: z
    .object({
      freeBytes: whole("Space that the node can still use on its data directory's file system"),
      totalBytes: whole("Size of that file system"),
      usedBytes: whole("Space that the data directory takes, without the reserve"),
      reserveBytes: whole("Size of the reserve file"),
      growthBytesPerDay: whole(
        "Growth of the databases over the last day of blocks; null until that is known",
      ).nullable(),
      daysLeft: z
        .number()
        .min(0)
        .nullable()
        .describe(
          "Days until the disk is full; null if the growth is unknown or 0, or if retention ends it before",
        ),
    })
    .optional()
    .describe("The data directory's disk, as of a few seconds ago"),
  limitedPeer: z
    .object({
      address: z.string().max(64).describe("Its IP address, or its IPv6 prefix"),
      forwards: z
        .boolean()
        .describe(
          "True if it sent X-Forwarded-For, so it may be a proxy that rpc.trustedProxies lacks",
        ),
    })
    .optional()
    .describe(
      "The source of RPC connections that last reached the limit of one client, within ten minutes. Clients behind a trusted proxy are not shown",
    ),
  draining: z.boolean().describe("True while the node is draining or stopping"),
  faults: z
    .array(
      z.object({
        id: z.string().describe("Name of the fault"),
        kind: z.string().describe("Kind of the fault"),
        endsAtMs: whole("When the fault expires"),
      }),
    )
    .max(64)
    .default([])
    .describe("Faults injected into this node for an experiment"),
});

export type NodeStatus = z.output<typeof NodeStatusSchema>;
