// Every RPC method, in the order of the reference page.

import type { RpcMethod } from "./method.ts";
import { CHAIN_METHODS } from "./methods/chain-methods.ts";
import { NODE_METHODS } from "./methods/node-methods.ts";
import { REQUEST_METHODS } from "./methods/request-methods.ts";
import { RULE_METHODS } from "./methods/rule-methods.ts";
import { STAKE_METHODS } from "./methods/stake-methods.ts";
import { TRANSACTION_METHODS } from "./methods/transaction-methods.ts";
import { VALIDATOR_METHODS } from "./methods/validator-methods.ts";
import { WALLET_METHODS } from "./methods/wallet-methods.ts";

export const RPC_METHODS: readonly RpcMethod[] = [
  ...CHAIN_METHODS,
  ...WALLET_METHODS,
  ...TRANSACTION_METHODS,
  ...NODE_METHODS,
  ...VALIDATOR_METHODS,
  ...STAKE_METHODS,
  ...RULE_METHODS,
  ...REQUEST_METHODS,
];

const BY_NAME = new Map(RPC_METHODS.map((method) => [method.name, method]));

export const methodNamed = (name: string): RpcMethod | undefined => BY_NAME.get(name);
