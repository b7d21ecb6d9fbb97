// Every RPC method, in the order of the reference page.

import type { RpcMethod } from "./method.ts";
import { CHAIN_METHODS } from "./methods/chain-methods.ts";
import { GET_PAYMENT } from "./methods/find-payment.ts";
import { helpMethods } from "./methods/help-methods.ts";
import { HISTORY_METHODS } from "./methods/history-methods.ts";
import { MASTERNODE_METHODS } from "./methods/masternode-methods.ts";
import { NODE_METHODS } from "./methods/node-methods.ts";
import { PAYMENT_METHODS } from "./methods/payment-methods.ts";
import { RAW_TRANSACTION_METHODS } from "./methods/raw-transaction-methods.ts";
import { REQUEST_METHODS } from "./methods/request-methods.ts";
import { RULE_METHODS } from "./methods/rule-methods.ts";
import { SELECT_COINS } from "./methods/select-coins.ts";
import { STAKE_METHODS } from "./methods/stake-methods.ts";
import { TRANSACTION_METHODS } from "./methods/transaction-methods.ts";
import { UNSPENT_METHODS } from "./methods/unspent-methods.ts";
import { VALIDATOR_METHODS } from "./methods/validator-methods.ts";
import { WALLET_METHODS } from "./methods/wallet-methods.ts";

export const RPC_METHODS: readonly RpcMethod[] = [
  ...CHAIN_METHODS,
  ...WALLET_METHODS,
  SELECT_COINS,
  ...UNSPENT_METHODS,
  ...HISTORY_METHODS,
  ...TRANSACTION_METHODS,
  GET_PAYMENT,
  ...RAW_TRANSACTION_METHODS,
  ...NODE_METHODS,
  ...helpMethods(() => RPC_METHODS),
  ...VALIDATOR_METHODS,
  ...MASTERNODE_METHODS,
  ...STAKE_METHODS,
  ...RULE_METHODS,
  ...REQUEST_METHODS,
  ...PAYMENT_METHODS,
];

const BY_NAME = new Map(RPC_METHODS.map((method) => [method.name, method]));

export const methodNamed = (name: string): RpcMethod | undefined => BY_NAME.get(name);
