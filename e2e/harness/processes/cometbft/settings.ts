// CometBFT's settings: changes of its config.toml, and the sets of them that are compared. Pure.

/** By section and key, such as `consensus.timeout_commit`; keys above all sections begin with a dot. */
export type Settings = Readonly<Record<string, string | number | boolean>>;

/** A new config.toml with these settings. Throws if it has no such key, as a typing error would go unseen. */
export function withSettings(toml: string, settings: Settings): string {
  const open = new Map(Object.entries(settings));
  let section = "";
  const lines = toml.split("\n").map((line) => {
    section = /^\[(.+)\]/.exec(line)?.[1] ?? section;
    const key = /^([a-z_0-9]+) = /.exec(line)?.[1];
    const value = open.get(`${section}.${key}`);
    if (key === undefined || value === undefined) return line;
    open.delete(`${section}.${key}`);
    return `${key} = ${JSON.stringify(value)}`;
  });
  if (open.size > 0) throw new Error(`config.toml has no ${[...open.keys()].join(", ")}`);
  return lines.join("\n");
}

/**
 * Short waits between its messages, links without a limit, a mempool that takes all and checks nothing twice, and
 * no index or results of transactions. Its timeouts stay as they are: with short ones it loses rounds under load.
 */
const TUNED: Settings = {
  ".log_level": "error",
  "consensus.peer_gossip_sleep_duration": "10ms",
  "p2p.flush_throttle_timeout": "10ms",
  "p2p.send_rate": 104_857_600,
  "p2p.recv_rate": 104_857_600,
  "mempool.size": 100_000,
  "mempool.cache_size": 300_000,
  "mempool.recheck": false,
  "storage.discard_abci_responses": true,
  "tx_index.indexer": "null",
};

/** With the ledger application it keeps an index of transactions, as our node does. */
export const LEDGER: Settings = { "tx_index.indexer": "kv" };

/** Where many nodes share the cores, shorter waits only cost. */
export const CALM: Settings = {
  "consensus.peer_gossip_sleep_duration": "50ms",
  "p2p.flush_throttle_timeout": "20ms",
};

/** With a pause after each block. */
export const paced = (commitMs: number): Settings => ({
  ...TUNED,
  "consensus.timeout_commit": `${commitMs}ms`,
});

/** As our node paces itself: a short pause if transactions are pending, and otherwise an empty block at intervals. */
export const onDemand = (commitMs: number, emptyMs: number): Settings => ({
  ...paced(commitMs),
  "consensus.create_empty_blocks_interval": `${emptyMs}ms`,
});
