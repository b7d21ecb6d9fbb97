/**
 * Which keys of the node's configuration `template.settings` may have. Every key of the node's schema has a row
 * (node-settings.test.ts), and a key without one is refused.
 */

/** Undefined if users may set the key. Otherwise why they may not, with the next step. */
type Refusal = string | undefined;

const FREE: Refusal = undefined;
const field = (path: string): Refusal => `is set by ${path}; use that field`;
const OPERATOR: Refusal = "is set by the operator, and cannot be changed";
const unsafe = (instead: string): Refusal =>
  `could make a validator sign twice or stop signing, and cannot be set; ${instead}`;

const PORT: Refusal = "follows from spec.chain.profile, and cannot be changed";
const ADMIN: Refusal =
  "belongs to the admin API, which only spec.chain.genesis.create.faultInjection opens";
const TRUST: Refusal =
  "is set by the operator, which gives a member without blocks status.chain.trustedBlock";
const LOST_STATE = unsafe("after the loss of a sign state, run a TimeCoinTask Restore");

export const SETTING_OWNERS: Readonly<Record<string, Refusal>> = {
  profile: field("spec.chain.profile"),
  dataDir: "is the member's claim, which template.storage configures",
  genesisFile: field("spec.chain.genesis"),
  genesisHash: field("spec.expectedGenesisHash"),
  "keys.validatorKeyFile": unsafe("to bring your own keys, use spec.validators.keys.source"),
  "keys.nextValidatorKeyFile": unsafe("to change a key, run a TimeCoinTask RotateKey"),
  "keys.nodeKeyFile": field("spec.validators.keys.source"),
  "keys.signAboveHeight": LOST_STATE,
  "p2p.host": OPERATOR,
  "p2p.port": PORT,
  "p2p.advertise": OPERATOR,
  "p2p.peers": field("spec.externalPeers"),
  "p2p.peersFile": field("spec.consortium.partners"),
  "p2p.refuse": FREE,
  "p2p.clusterRanges": field("spec.platform.clusterRanges"),
  "p2p.maxInbound": FREE,
  "p2p.maxOutbound": FREE,
  "p2p.maxPerIp": FREE,
  "p2p.maxPerNetwork": FREE,
  "p2p.handshakeTimeoutMs": FREE,
  "p2p.rateBytesPerSec": FREE,
  "rpc.enabled": "is needed by the operator; to keep clients away, use spec.expose.rpc.servedBy",
  "rpc.host": OPERATOR,
  "rpc.port": PORT,
  "rpc.maxBodyBytes": FREE,
  "rpc.maxBatch": FREE,
  "rpc.maxConnections": FREE,
  "rpc.maxPerAddress": FREE,
  "rpc.maxSubscribers": FREE,
  "rpc.maxSubscribedAddresses": FREE,
  "rpc.admissionWaitMs": FREE,
  "rpc.idleTimeoutMs": field("spec.expose.rpc.idleTimeout"),
  "rpc.hostNames":
    "would shut out callers of the network's Services; to limit clients, use spec.expose.rpc.from",
  "rpc.corsOrigins": field("spec.expose.rpc.corsOrigins"),
  "rpc.trustedProxies": field("spec.expose.rpc.trustedProxies"),
  "history.enabled": field("spec.history.enabled"),
  "ops.host": OPERATOR,
  "ops.port": PORT,
  "ops.takeTurns":
    "is for nodes that are run by hand; with spec.consortium, the operator takes the turns",
  "ops.adminTokenFile": ADMIN,
  "admin.tokenFile": ADMIN,
  "admin.walletKeyFile": ADMIN,
  "admin.allowPayments": ADMIN,
  "admin.host": ADMIN,
  "admin.port": ADMIN,
  "consensus.adaptive": FREE,
  "consensus.timeoutProposeMs": FREE,
  "consensus.timeoutVoteMs": FREE,
  "consensus.timeoutGrowth": FREE,
  "consensus.maxTimeoutMs": FREE,
  "consensus.voteRelay": FREE,
  "consensus.validatorsPerCore": FREE,
  "consensus.blockBudgetMs": FREE,
  "consensus.compactFromBytes": FREE,
  "consensus.doubleSignCheckHeight": LOST_STATE,
  "consensus.abandonBlock": FREE,
  "consensus.assumeRuleSupport": FREE,
  "consensus.stopHeight": unsafe("to upgrade at a height, use spec.upgrade.atHeight"),
  "mempool.maxTxs": FREE,
  "mempool.maxBytes": FREE,
  "mempool.ttlBlocks": FREE,
  "sync.window": FREE,
  "sync.requestTimeoutMs": FREE,
  "sync.trust": TRUST,
  "sync.startFrom": field("startFrom of spec.validators or of a group of full nodes"),
  "sync.oldTrust": TRUST,
  "store.audit": FREE,
  "store.migrate": OPERATOR,
  "store.snapshotEveryBlocks": FREE,
  "store.keepHeaders": FREE,
  "store.singleCertificate": FREE,
  "store.reserveBytes": FREE,
  "store.retainBlocks": field("template.storage.retainBlocks"),
  "log.level": field("spec.logLevel"),
  "log.format": "is always json, which `kubectl timecoin logs --json` relies on",
  "log.serveLevel": FREE,
  verifyThreads: FREE,
  shutdownTimeoutMs: FREE,
};
