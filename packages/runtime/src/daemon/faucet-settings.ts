// The defaults of `timed faucet`, which the devnet, time-cli and the operator share (docs/guides/applications/faucet.md).

/** Beside the ports of a Testnet or Devnet node. */
export const FAUCET_PORT = 24105;

/** Amounts are in TIME. */
export const FAUCET_DEFAULTS = {
  amount: "100",
  maxAmount: "1000",
  addressLimit: "5000",
  totalLimit: "50000",
  period: "1h",
} as const;

/** Between the requests of a connection. Load balancers reuse one for up to 600 s. */
export const FAUCET_IDLE_MS = 620_000;

/** How long a faucet works on one request. */
export const FAUCET_PAYMENT_MS = 45_000;
/** How long a client waits, so that it gets the faucet's own reason. */
export const FAUCET_RESPONSE_MS = FAUCET_PAYMENT_MS + 15_000;
