// Which module may import which, inside one package. Between packages, the manifests decide.
// A module is a folder or a file, and a file belongs to the longest name that matches. A module may import itself
// and the modules in its row. Tests may import everything. layers.test.ts checks each import.

type Layers = Readonly<Record<string, readonly string[]>>;

const PROTOCOL: Layers = {
  types: [],
  codec: ["types"],
  crypto: ["types", "codec"],
  ledger: ["types", "codec", "crypto"],
  genesis: ["types", "codec", "crypto", "ledger"],
};

const RUNTIME: Layers = { pure: [], ".": ["pure"] };

const CHAOS: Layers = { plan: [], verdict: ["plan"], ".": ["plan", "verdict"] };

/** What the driver may know of the consensus core. Only driver/core holds its state. */
const CORE_API = ["api", "core-view", "conflict", "tally"].map((file) => `consensus/${file}.ts`);
const DRIVER_BASE = ["ports", ...CORE_API];
const driver = (...folders: string[]): string[] => folders.map((folder) => `driver/${folder}`);
const DRIVER = driver(
  "chain",
  "core",
  "peers",
  "timing",
  "watches",
  "effects",
  "intake",
  "state-sync",
);

const NODE: Layers = {
  ports: [],
  version: [],
  consensus: [],
  mempool: [],
  sync: [],
  config: [],
  "driver/chain": DRIVER_BASE,
  "driver/core": ["ports", "consensus"],
  "driver/peers": [...DRIVER_BASE, "mempool", "sync", ...driver("chain")],
  "driver/timing": [...DRIVER_BASE, ...driver("core", "peers")],
  "driver/watches": [...DRIVER_BASE, ...driver("chain", "core", "peers", "timing")],
  "driver/effects": [
    ...DRIVER_BASE,
    "mempool",
    ...driver("chain", "core", "peers", "timing", "watches"),
  ],
  "driver/intake": [...DRIVER_BASE, ...driver("chain", "peers", "timing", "watches", "effects")],
  "driver/state-sync": ["ports", ...driver("chain", "peers")],
  driver: [...DRIVER_BASE, "mempool", "sync", ...DRIVER],

  adapters: ["ports"],
  ops: ["ports", "adapters/metrics.ts"],
  rpc: ["ports"],
  faults: ["ports", "adapters", "ops/admin-body.ts"],
  daemon: [
    ...["ports", "version", "consensus", "mempool", "sync", "driver", ...DRIVER],
    ...["adapters", "config", "faults", "ops", "rpc"],
  ],

  devnet: ["adapters"],
  cli: ["version", "devnet"],
  timed: ["daemon", "devnet"],
  "time-cli": ["version", "cli"],
};

const OPERATOR_CORE = ["api", "desired", "plan", "kube", "reconcile"];

const OPERATOR: Layers = {
  api: [],
  kube: [],
  desired: ["api"],
  plan: ["api", "desired"],
  status: ["api", "desired", "plan"],
  reconcile: [...OPERATOR_CORE, "status"],
  chaos: OPERATOR_CORE,
  tasks: OPERATOR_CORE,
  ".": ["chaos", "tasks", "plan", "reconcile", "kube"],

  plugin: OPERATOR_CORE,
  client: ["api", "desired", "kube"],
};

/** The layers of each source folder. "." stands for all files that no other row names. */
export const LAYERS: Readonly<Record<string, Layers>> = {
  "packages/protocol/src": PROTOCOL,
  "packages/runtime/src": RUNTIME,
  "packages/chaos/src": CHAOS,
  "node/src": NODE,
  "operator/src": OPERATOR,
};
