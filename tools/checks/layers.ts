// Which module may import which, inside one package. Between packages, the manifests decide.
// A module is a folder or a file, and a file belongs to the longest name that matches. A module may import itself
// and the modules in its row. Tests may import everything. layers.test.ts checks each import.

type Layers = Readonly<Record<string, readonly string[]>>;

const PROTOCOL: Layers = {
  types: [],
  turns: [],
  codec: ["types"],
  crypto: ["types", "codec"],
  ledger: ["types", "codec", "crypto"],
  genesis: ["types", "codec", "crypto", "ledger"],
  consortium: ["types", "codec", "crypto", "ledger", "genesis"],
};

const RUNTIME: Layers = { pure: [], ".": ["pure"] };

const CHAOS: Layers = { plan: [], verdict: ["plan"], ".": ["plan", "verdict"] };

const CONSOLE: Layers = { api: [], server: ["api"], page: ["api"] };

/** What the driver may know of the consensus core. Only driver/core holds its state. */
const CORE_API = ["api", "core-view", "conflict", "tally"].map((file) => `consensus/${file}.ts`);
const DRIVER_BASE = ["ports", "driver/feature.ts", ...CORE_API];
const driver = (...folders: string[]): string[] => folders.map((folder) => `driver/${folder}`);
const SHARED = driver("chain", "core", "peers");
const FEATURES = driver(
  "safety",
  "timing",
  "gossip",
  "transactions",
  "sync",
  "sync/plan",
  "sync/snapshots",
);
const DRIVER = [...SHARED, ...FEATURES, ...driver("inbound")];

const NODE: Layers = {
  ports: [],
  version: [],
  consensus: [],
  mempool: [],
  config: [],
  "driver/feature.ts": ["ports"],
  "driver/chain": DRIVER_BASE,
  "driver/core": ["ports", "consensus"],
  "driver/peers": [...DRIVER_BASE, ...driver("chain")],
  "driver/safety": [...DRIVER_BASE, ...SHARED],
  "driver/timing": [...DRIVER_BASE, ...SHARED, ...driver("safety")],
  "driver/gossip": [
    ...DRIVER_BASE,
    "mempool",
    ...SHARED,
    ...driver("safety", "timing", "transactions"),
  ],
  "driver/transactions": [...DRIVER_BASE, ...driver("timing"), "mempool", ...SHARED],
  "driver/sync/plan": [],
  "driver/sync/snapshots": ["ports", ...driver("chain", "peers")],
  "driver/sync": [...DRIVER_BASE, ...SHARED, ...driver("safety", "sync/plan")],
  "driver/inbound": [...DRIVER_BASE, ...driver("peers"), ...FEATURES],
  driver: [...DRIVER_BASE, "mempool", ...DRIVER],

  clients: [],
  adapters: ["ports", "clients"],
  ops: ["ports", "adapters/metrics.ts"],
  "history/api.ts": [],
  history: ["ports", "adapters", "history/api.ts"],
  rpc: ["ports", "clients", "history/api.ts"],
  faults: ["ports", "adapters", "ops/admin-body.ts", "rpc/node-api.ts"],
  daemon: [
    "ports",
    "version",
    "consensus",
    "mempool",
    "driver",
    ...DRIVER,
    "adapters",
    "config",
    "faults",
    "history",
    "history/api.ts",
    "ops",
    "rpc",
  ],

  backup: ["adapters", "daemon", "driver/chain/verify-message.ts", "history/restored-history.ts"],
  faucet: ["ports", "adapters", "clients", "rpc/read-body.ts"],
  signer: ["ports", "adapters", "daemon", "driver/peers"],
  devnet: ["adapters", "backup/append-blocks.ts", "config", "daemon", "faucet"],
  cli: ["version", "devnet", "daemon/backup/prove-chain.ts", "daemon/state/state-directory.ts"],
  "timed-launcher": ["adapters", "daemon"],
  timed: ["adapters", "backup", "daemon", "devnet", "faucet", "signer"],
  "time-cli": ["version", "cli"],
};

const OPERATOR_CORE = ["api", "desired", "plan", "kube", "observe", "controllers/shared"];
const CONTROLLERS = ["network", "task", "chaos", "latency", "serving"].map(
  (name) => `controllers/${name}`,
);

const OPERATOR: Layers = {
  api: [],
  kube: ["api"],
  desired: ["api"],
  plan: ["api", "desired"],
  status: ["api", "desired", "plan"],
  observe: ["api", "desired", "plan", "kube"],
  "controllers/shared": [...OPERATOR_CORE, "status"],
  "controllers/network": [...OPERATOR_CORE, "status"],
  "controllers/task": OPERATOR_CORE,
  "controllers/chaos": OPERATOR_CORE,
  "controllers/latency": OPERATOR_CORE,
  "controllers/serving": [...OPERATOR_CORE, "controllers/network"],
  monitoring: ["api", "kube"],
  ".": [...OPERATOR_CORE, "status", "monitoring", ...CONTROLLERS],

  plugin: OPERATOR_CORE,
  client: ["api", "desired", "kube"],
};

/** The layers of each source folder. "." stands for all files that no other row names. */
export const LAYERS: Readonly<Record<string, Layers>> = {
  "packages/protocol/src": PROTOCOL,
  "packages/runtime/src": RUNTIME,
  "packages/chaos/src": CHAOS,
  "packages/console/src": CONSOLE,
  "node/src": NODE,
  "operator/src": OPERATOR,
};
