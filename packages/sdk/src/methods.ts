// The parameters and results of every RPC method. Generated from node/src/rpc/method-table.ts by `npm run gen`.
// Do not edit.

import type { SatoshiText } from "./node/payment-schema.ts";

type TimeAmount = {
  /** TIME, decimal */
  amount: string;
  /** The same in satoshi (1 TIME = 100000000) */
  satoshi: SatoshiText;
};

type BlockHeader = {
  /** Block hash */
  hash: string;
  /** Height */
  height: number;
  /** 1 for the newest block; every block is final */
  confirmations: number;
  /** Round of its first proposal */
  round: number;
  /** Milliseconds since the Unix epoch */
  timeMs: number;
  /** Parent */
  previousblockhash: string;
  /** Child */
  nextblockhash?: string;
  /** Merkle root of the transactions */
  txroot: string;
  /** State after the block */
  stateroot: string;
  /** Validators that the block ejects, and why */
  evidence: {
    /** Which message it signed twice */
    kind: "doublePrevote" | "doublePrecommit" | "doubleProposal";
    /** Validator key that signed both */
    publicKey: string;
    /** Height that it signed twice */
    height: number;
    /** Round in which it signed twice */
    round: number;
  }[];
  /** Validator key of the original proposer */
  proposer: string;
  /** The quorum that made it final */
  certificate: {
    /** Round that decided the block */
    round: number;
    /** Validators in the certificate */
    signers: number;
    /** Validators of that height */
    validators: number;
  };
  /** A digit for each validator, in the order of getlightblock: 1 if that certificate, or the one in the next block, has its signature */
  signed: string;
  /** Hash of the validators of its height */
  validatorsHash: string;
  /** Number of transactions */
  nTx: number;
};

type Block = BlockHeader & {
  /** Bytes */
  size: number;
  /** txids, or whole at verbosity 2 */
  tx: (string | Transaction)[];
};

type Transaction = {
  /** Transaction id */
  txid: string;
  /** Version of the transaction format */
  version: number;
  /** Bytes */
  size: number;
  /** The inputs */
  vin: {
    /** Transaction whose output is spent */
    txid: string;
    /** Index of that output */
    vout: number;
    /** The sender, who owns that output. Version 1: absent if the input is not signed. Version 2: absent if the signatures leave the owner open, and the node does not find the output */
    address?: string;
  }[];
  /** The outputs */
  vout: TransactionOutput[];
  /** Which payment it makes; absent in version 1 */
  terms?: TransactionTerms;
  /** A vote or a validator request; absent for a payment */
  request?: {
    /** approve is a vote on the rules, report shows that a validator signed a false header, memberVote is a vote on an admission or a removal, and withdraw is an exit that the bond's owner signs */
    kind:
      | "register"
      | "ready"
      | "exit"
      | "rotate"
      | "approve"
      | "report"
      | "memberVote"
      | "withdraw";
    /** Key of the validator that it is about. memberVote: the voter. withdraw: the owner */
    publicKey: string;
    /** register, withdraw: the validator's node */
    nodeId?: string;
    /** register: its tier */
    tier?: "Bronze" | "Silver" | "Gold";
    /** register: what it locks */
    bond?: TimeAmount;
    /** register: the address that gets the bond back */
    owner?: string;
    /** rotate: the key that replaces publicKey */
    newKey?: string;
    /** approve: the change, as getrules shows it */
    change?: RuleChange;
    /** report: the height of the false header */
    height?: number;
    /** memberVote: the admission or removal */
    memberChange?: MemberChange;
    /** memberVote: false if it revokes an approval */
    approves?: boolean;
  };
};

type TransactionOutput = {
  /** Index of the output */
  n: number;
  /** The receiver */
  address: string;
  /** TIME, decimal */
  amount: string;
  /** The same in satoshi (1 TIME = 100000000) */
  satoshi: SatoshiText;
  /** 32 hex digits: the reference in the address that was paid */
  reference?: string;
};

type TransactionTerms = {
  /** The address that the payment id belongs to. It need not own an input */
  payer: string;
  /** 32 hex digits */
  paymentId: string;
  /** No block with a later time may hold the transaction */
  expiresAtMs: number;
  /** The fee that it states */
  fee: TimeAmount;
  /** 16 hex digits; absent if the payment is unnamed */
  orderHash?: string;
};

type DecodedTransaction = Transaction & {
  /** A validator's request as hex; empty for a payment */
  payload: string;
};

type TransactionWithStatus = Transaction & {
  /** pending while it is in the mempool */
  status: "pending" | "final";
  /** 0 while pending */
  confirmations: number;
  /** The block that made it final, if any */
  finality: {
    /** True if it is in a committed block */
    final: boolean;
    /** Height of that block */
    height?: number;
    /** Block that holds it */
    blockhash?: string;
    /** Validators in the certificate */
    signers?: number;
    /** Validators of that height */
    validators?: number;
  };
  /** Time of its block */
  timeMs?: number;
  /** SSZ as hex */
  hex: string;
};

type TransactionWithFee = Omit<TransactionWithStatus, "vin"> & {
  /** The inputs */
  vin: {
    /** Transaction whose output is spent */
    txid: string;
    /** Index of that output */
    vout: number;
    /** The sender, who owns that output. Version 1: absent if the input is not signed. Version 2: absent if the signatures leave the owner open, and the node does not find the output */
    address?: string;
    /** TIME, decimal. Once the transaction is final, absent for a reward or a returned bond, and if the blocks that created the inputs are pruned or too many to read */
    amount?: string;
    /** The same in satoshi (1 TIME = 100000000) */
    satoshi?: SatoshiText;
  }[];
  /** In version 1, absent if an input has no amount */
  fee?: TimeAmount;
};

type TransactionFinality = {
  /** Transaction id */
  txid: string;
  /** True if it is in a committed block */
  finalized: boolean;
  /** pending while it is in the mempool */
  status: "pending" | "final";
  /** True while it is pending */
  in_mempool: boolean;
  /** 0 while pending */
  confirmations: number;
  /** Of its block */
  height?: number;
  /** Set if it is final */
  finality_type?: "bft";
};

type AwaitedFinality = TransactionFinality & {
  /** How long the call waited */
  wait_time_ms: number;
};

type Masternode = {
  /** Node id */
  address: string;
  /** Validator key */
  public_key: string;
  /** Address that receives its rewards */
  wallet_address: string;
  /** Its locked bond in TIME, decimal */
  collateral: string;
  /** As in getvalidators */
  tier: "Bronze" | "Silver" | "Gold";
  /** As in getvalidators */
  state: "registered" | "joining" | "active" | "leaving" | "left";
  /** It votes, and has signed one of the last 10 blocks */
  is_active: boolean;
  /** Last height for which a block holds its signature */
  last_signed_height?: number;
};

type MasternodeStatus = Masternode & {
  /** The same as state */
  status: "registered" | "joining" | "active" | "leaving" | "left";
  /** The same as wallet_address */
  reward_address: string;
};

type RuleChange = {
  /** Hash of the change */
  id: string;
  /** Version of the rules */
  version: number;
  /** Their first block; 0 for two blocks after the deciding approval */
  activationHeight: number;
  /** The new values */
  parameters: {
    /** Satoshi */
    minFee?: string;
    /** Satoshi */
    dust?: string;
    /** Satoshi */
    slotReward?: string;
    /** Validators */
    minValidators?: string;
    /** Joins and exits */
    setChangesPerEpoch?: string;
    /** Blocks; 0 if silent validators stay */
    maxSilentBlocks?: string;
    /** Bytes */
    maxBlockBytes?: string;
  };
  /** The new admission key; zeros remove it */
  admissionKey?: string;
};

type RuleProposal = RuleChange & {
  /** Voting power that approves it */
  power: number;
  /** The validators that approve it */
  approvals: Approval[];
};

type MemberChange = {
  /** Whether it admits a candidate or removes a validator */
  kind: "admit" | "remove";
  /** Node key of the candidate, or of the validator to remove */
  nodeKey: string;
  /** The id of that node */
  nodeId: string;
  /** admit: validator key of the candidate */
  publicKey?: string;
};

type MemberProposal = MemberChange & {
  /** Voting power that approves it */
  power: number;
  /** The validators that approve it */
  approvals: Approval[];
  /** remove: why it waits although a quorum approves */
  delayedBy?: string;
};

type Approval = {
  /** Validator key */
  publicKey: string;
  /** Block time at which the approval ends */
  expiresAtMs: number;
};

type SignedMessage = {
  /** The block that it signed; all zeros for a nil vote */
  blockhash: string;
  /** A proposal's valid round; -1 if it has none, and for a vote */
  validRound: number;
  /** Ed25519 signature as hex */
  signature: string;
};

type ValidatorRequestStatus = {
  /** The validator key of this node */
  publicKey: string;
  /** sent: this call sent the request. pending: an earlier request is waiting for a block. done: it is already on chain. Only sent pays a fee */
  status: "sent" | "pending" | "done";
  /** Set if the status is sent or pending */
  txid?: string;
};

type MethodParameter = {
  /** Name of the parameter */
  name: string;
  /** Its meaning */
  description: string;
  /** False if it may be omitted */
  required: boolean;
  /** Its JSON Schema */
  schema: {
    [k: string]: unknown;
  };
};

export interface Methods {
  /** The chain's identity and its newest block. */
  getblockchaininfo: {
    params: Record<string, never>;
    result: {
      /** main for the profile Mainnet */
      chain: "main" | "test";
      /** Name of the chain in its genesis */
      chainId: string;
      /** Kind of network */
      profile: "Mainnet" | "Testnet" | "Devnet";
      /** Identity of the network */
      genesisHash: string;
      /** True for a successor or a copy of another chain */
      inheritsState: boolean;
      /** Height of the newest block */
      blocks: number;
      /** Lowest height whose block this node keeps; 1 if it keeps all */
      baseHeight: number;
      /** Lowest height whose header and certificate it keeps, for getlightblock and getcommit */
      headerBaseHeight: number;
      /** Hash of the newest block; the genesis hash at height 0 */
      bestblockhash: string;
      /** The recent block that a ready request should name */
      readyblockhash: string;
      /** Version of the rules of the next block */
      rulesVersion: number;
      /** State root after the newest block */
      stateroot: string;
      /** Time of the newest block */
      timeMs: number;
      /** False while the node is catching up */
      caughtUp: boolean;
      /** Kind of consensus */
      consensus: "BFT";
      /** Every committed block is final */
      instant_finality: true;
      /** Sum of all unspent outputs */
      supply: TimeAmount;
      /** Fees collected and not yet paid out */
      feePot: TimeAmount;
    };
  };
  /** Height of the newest block. */
  getblockcount: {
    params: Record<string, never>;
    /** Height */
    result: number;
  };
  /** Hash of the newest block; the genesis hash at height 0. */
  getbestblockhash: {
    params: Record<string, never>;
    /** Block hash */
    result: string;
  };
  /** A block by height or hash. */
  getblock: {
    params: {
      /** Height or block hash */
      block: number | string;
      /**
       * 0: SSZ as hex; 1: with txids; 2: with whole transactions
       *
       * @default 1
       */
      verbosity?: number;
    };
    result: string | Block;
  };
  /** A block without its transactions, by height or hash. */
  getblockheader: {
    params: {
      /** Height or block hash */
      block: number | string;
      /**
       * If false, the header's SSZ as hex
       *
       * @default true
       */
      verbose?: boolean | 0 | 1;
    };
    result: string | BlockHeader;
  };
  /** Hash of the block at a height; the genesis hash at height 0. */
  getblockhash: {
    params: {
      /** Height */
      height: number;
    };
    /** Block hash */
    result: string;
  };
  /** Sum of the unspent outputs of an address, after the newest block. A reference has no balance of its own: listpayments shows what it got. */
  getbalance: {
    params: {
      /** If absent, that of the node's wallet, which needs the admin token */
      address?: string;
    };
    result: {
      /** The requested address */
      address: string;
      /** TIME, decimal */
      amount: string;
      /** The same in satoshi (1 TIME = 100000000) */
      satoshi: SatoshiText;
      /** The block after which the address has this balance */
      height: number;
      /** Time of that block */
      timeMs: number;
      /** Pass it as `after` to get exactly the payments that the balance does not include */
      cursor: string;
    };
  };
  /** Unspent outputs of an address, the largest first. */
  listunspent: {
    params: {
      /** TIME0… on testnets, TIME1… on mainnet */
      address: string;
      /**
       * Maximum outputs to return. A list of this length may be truncated; getbalance has the total
       *
       * @default 1000
       */
      limit?: number;
      /**
       * Append the unspent change of pending payments from the listed outputs, with height 0 and 0 confirmations
       *
       * @default false
       */
      pendingChange?: boolean;
    };
    result: {
      /** Transaction that created it */
      txid: string;
      /** Index of the output */
      vout: number;
      /** The owner */
      address: string;
      /** TIME, decimal */
      amount: string;
      /** The same in satoshi (1 TIME = 100000000) */
      satoshi: SatoshiText;
      /** Block that created it; 0 is genesis */
      height: number;
      /** 0 if a pending transaction creates it */
      confirmations: number;
      /** A pending transaction, or a newer block, already spends it */
      spentByPending: boolean;
    }[];
  };
  /** Whether a string is a valid address on this network, and if not, why. */
  validateaddress: {
    params: {
      /** The text */
      address: string;
    };
    result: {
      /** True if it is an address of this kind of network */
      isvalid: boolean;
      /** The checked address */
      address: string;
      /** 40 hex digits: what outputs hold */
      keyHash?: string;
      /** 32 hex digits, if the address has a reference */
      reference?: string;
      /** The address without a reference, which owns the coins */
      plainAddress?: string;
      /** Error code */
      code?: string;
      /** Why it is invalid */
      reason?: string;
    };
  };
  /** A few coins that pay an amount and its fee, with the rules that price the payment. No pending transaction spends them. They are chosen at random, and are not reserved. If the addresses cannot pay, the result has their largest coins. */
  selectcoins: {
    params: {
      /** The paying addresses, at most 1000 */
      addresses: string[];
      /** What the payment needs besides the lowest fee. If absent, the result has the smallest coins */
      satoshi?: SatoshiText;
      /**
       * The outputs of the payment, with its change
       *
       * @default 2
       */
      outputs?: number;
      /**
       * For how many such payments. Without `satoshi`: how many coins
       *
       * @default 1
       */
      count?: number;
      /** A pending transaction that the payment replaces. Its coins may be offered, and its change is not */
      replaces?: string;
    };
    result: {
      /** At most 512. They include pending change only if the final coins are too few or too small */
      coins: {
        /** Transaction that created it */
        txid: string;
        /** Index of the output */
        vout: number;
        /** The owner */
        address: string;
        /** Its value */
        satoshi: SatoshiText;
        /** Block that created it; 0 for the genesis and for pending change */
        height: number;
        /** 0 if it is the change of a pending payment */
        confirmations: number;
      }[];
      /** A few further coins, if their address has well over 100. Spending them too costs no fee, and keeps small coins from piling up */
      smallCoins: {
        /** Transaction that created it */
        txid: string;
        /** Index of the output */
        vout: number;
        /** The owner */
        address: string;
        /** Its value */
        satoshi: SatoshiText;
        /** Block that created it; 0 for the genesis and for pending change */
        height: number;
        /** 0 if it is the change of a pending payment */
        confirmations: number;
      }[];
      /** The sum of all final coins of the addresses */
      balanceSatoshi: SatoshiText;
      /** What pending transactions spend of the coins that were read */
      heldSatoshi: SatoshiText;
      /** Minimum fee of a transaction */
      minFeeSatoshi: SatoshiText;
      /** Minimum value of an output */
      dustSatoshi: SatoshiText;
      /** From 4 on, a transaction may have version 2 */
      rulesVersion: number;
      /** Time of the newest block */
      timeMs: number;
    };
  };
  /** An unspent output, or null if it is spent or unknown. */
  gettxout: {
    params: {
      /** Transaction that created it */
      txid: string;
      /** Index of the output */
      n: number;
      /**
       * Count pending transactions: what they create exists, and what they spend does not
       *
       * @default true
       */
      includeMempool?: boolean | 0 | 1;
    };
    result: {
      /** Hash of the newest block */
      bestblock: string;
      /** 0 if a pending transaction creates it */
      confirmations: number;
      /** The owner */
      address: string;
      /** TIME, decimal */
      amount: string;
      /** The same in satoshi (1 TIME = 100000000) */
      satoshi: SatoshiText;
    } | null;
  };
  /** Number and sum of all unspent outputs. The node keeps both, so the cost does not depend on them. */
  gettxoutsetinfo: {
    params: Record<string, never>;
    result: {
      /** Height of the newest block */
      height: number;
      /** Its hash */
      bestblock: string;
      /** State root after it, which commits to every unspent output */
      stateroot: string;
      /** Unspent outputs */
      txouts: number;
      /** Their sum in TIME, decimal */
      total_amount: string;
      /** The same in satoshi */
      total_satoshi: SatoshiText;
      /** Payments whose id the ledger remembers. They are no outputs */
      markers: number;
    };
  };
  /** A page of the final payments to and from an address. */
  listpayments: {
    params: {
      /** TIME0… on testnets, TIME1… on mainnet. With a reference, only the outputs that carry it count */
      address: string;
      /**
       * Maximum payments to return. A page with many references may have fewer
       *
       * @default 100
       */
      limit?: number;
      /** Continue behind this `blockCursor`, or the last page's `next`. A cursor without a block must be that of a payment of this address */
      after?: string | null;
      /**
       * asc lists the oldest first
       *
       * @default "asc"
       */
      order?: "asc" | "desc";
      /** Instead of `after`: begin with this block, and go up or down from it */
      fromHeight?: number | null;
      /** Leave out all higher blocks. The call fails with NODE_BEHIND until the node has this block */
      toHeight?: number | null;
      /** Instead of `toHeight`: leave out all blocks with a later time. The call fails with NODE_BEHIND until the chain has reached this time */
      toTimeMs?: number | null;
    };
    result: {
      /** The page, in the requested order */
      payments: {
        /** Its position in the chain. The SDK and time-cli put `blockCursor` here */
        cursor: string;
        /** The same with the network. The SDK and time-cli put `blockCursor` here too */
        networkCursor: string;
        /** The same with its block. Store this one, and pass it as `after` to continue: a chain that has lost the block refuses it. Absent if the node cannot read the block */
        blockCursor?: string;
        /** A payout is a reward or a returned bond. A genesis payment is an allocation or an inherited coin. The SDK and time-cli report a transaction as a transfer if `amount` is positive and `receivedFromOthers` is 0 */
        kind: "transaction" | "transfer" | "payout" | "genesis";
        /** Transaction id; the id of a payout; for an allocation, the genesis hash */
        txid: string;
        /** Its block; 0 is genesis */
        height: number;
        /** Time of its block */
        timeMs: number;
        /** Change of the address's balance in TIME: negative if it paid, fee included. For an address with a reference, what that reference got */
        amount: string;
        /** The same in satoshi (1 TIME = 100000000) */
        satoshi: SatoshiText;
        /** Income in TIME: `amount` of a transaction that the address has not signed, and otherwise 0 */
        receivedFromOthers: string;
        /** What a shop credits to its orders: the parts of `receivedFromOthers` that carry a reference, each reference once */
        references: {
          /** 32 hex digits */
          reference: string;
          /** The sum of the outputs with this reference, in TIME */
          amount: string;
          /** The same in satoshi */
          satoshi: SatoshiText;
        }[];
        /** The first 16 addresses whose coins it spends */
        from: string[];
        /** The first 16 other addresses that it pays */
        to: string[];
        /** The fee of the whole transaction; 0 for the other kinds */
        fee: {
          /** TIME, decimal */
          amount: string;
          /** The same in satoshi */
          satoshi: SatoshiText;
        };
      }[];
      /** The `after` of the next page; null on the last page */
      next: string | null;
      /** On the last page of an ascending list: the `after` that continues with the next block, even if the page is empty. Absent if the list starts after its last block */
      endCursor?: string;
      /** With toHeight or toTimeMs: the highest block that the list covers */
      endHeight?: number;
      /** The node has no payments below this height; 0 if it has all */
      completeFrom: number;
      /** Nor above this one. It is below `height` while the history is built */
      completeTo: number;
      /** Height of the newest block */
      height: number;
    };
  };
  /** The addresses that were paid with a reference. Anyone can pay any address with any reference. */
  findreference: {
    params: {
      /** 32 hex digits, or a UUID */
      reference: string;
    };
    result: {
      /** Up to 100, each with the reference. listpayments takes them */
      addresses: string[];
      /** Whether further addresses were paid with it */
      hasMore: boolean;
      /** The node has no payments below this height; 0 if it has all */
      completeFrom: number;
      /** Nor above this one */
      completeTo: number;
    };
  };
  /** Submits a signed transaction and returns its id. Until it is final, a restart of the node can lose it. Sending the same bytes again never pays twice: it returns the id if the transaction is final, and TX_KNOWN while it is pending. A node that lacks the block (pruned, or joined by snapshot) recognizes it while one of its outputs is unspent, or by the marker of a named payment; after that it returns TX_INPUT_MISSING or TX_PAYMENT_ID_USED. Another transaction of a final payment gets TX_PAYMENT_ID_USED. One of a pending payment replaces it if its fee is higher by the minimum fee, and otherwise gets TX_PAYMENT_PENDING. While the network is at capacity the call waits, and may fail with [RPC_BUSY](../guides/applications/own-client.md#retry-on-a-busy-network). */
  sendrawtransaction: {
    params: {
      /** SSZ of the transaction as hex */
      hex: string;
      /**
       * Return TX_KNOWN for a final transaction too, to distinguish two identical payments
       *
       * @default false
       */
      onlyNew?: boolean;
      /** Refuse a fee above this many TIME for 1,000 bytes; 0 accepts any fee. If absent, the fee may exceed the required one by 0.1 TIME, by 1 % of what goes to other addresses, or by 100 times the fee for its size, whichever is most */
      maxfeerate?: string | number;
    };
    /** Transaction id */
    result: string;
  };
  /** A transaction, pending or final, with its senders, amounts, fee and finality. A node that cannot rule out that it is final fails with HISTORY_INCOMPLETE. A node that prunes sends that code in `details.preciseCode` of RPC_NOT_FOUND. */
  gettransaction: {
    params: {
      /** Transaction id */
      txid: string;
    };
    result: TransactionWithFee;
  };
  /** A transaction, pending or final, as hex. */
  getrawtransaction: {
    params: {
      /** Transaction id */
      txid: string;
      /**
       * If true, the result of gettransaction
       *
       * @default false
       */
      verbose?: boolean | 0 | 1;
    };
    result: string | TransactionWithFee;
  };
  /** Waits until a transaction is final. Fails with -11 on timeout, and with -28 if the node stops. */
  waitfortransaction: {
    params: {
      /** Transaction id */
      txid: string;
      /**
       * Maximum wait
       *
       * @default 30000
       */
      timeoutMs?: number;
    };
    result: TransactionWithStatus;
  };
  /** Whether a transaction is pending or final. It reads no block. */
  gettransactionfinality: {
    params: {
      /** Transaction id */
      txid: string;
    };
    result: TransactionFinality;
  };
  /** Like `waitfortransaction`, with a timeout in seconds and a shorter result. */
  waittransactionfinality: {
    params: {
      /** Transaction id */
      txid: string;
      /**
       * Maximum wait
       *
       * @default 300
       */
      timeoutSeconds?: number;
    };
    result: AwaitedFinality;
  };
  /** Whether a payment is final, pending or unknown, whichever of its transactions makes it. It needs no key, and does not fail for an unknown payment or at its timeout. */
  getpayment: {
    params: {
      /** The address that the payment id belongs to, or a list of up to 1000 */
      payer: string | string[];
      /** The payment id. Give this or idempotencyKey */
      paymentId?: string;
      /** The name of the payment, from which the node computes the id for each payer */
      idempotencyKey?: string;
      /**
       * Wait up to this long for the payment to become final. The wait also ends at the next block after the node has dropped the pending transaction
       *
       * @default 0
       */
      timeoutMs?: number;
    };
    result: {
      /** With several payers, a paid payment comes first, then a pending one, then a cancelled one. An unknown payment may be pending at another node */
      status: "final" | "pending" | "unknown";
      /** Of the payment that was found, otherwise the first payer */
      payer: string;
      /** That payer's payment id, as 32 hex digits */
      paymentId: string;
      /** The final or pending transaction. Absent for an unnamed payment without hex */
      txid?: string;
      /** 16 hex digits; absent if the payment is unnamed */
      orderHash?: string;
      /** The transaction; absent if its block is pruned or of an earlier chain */
      hex?: string;
      /** Its expiry; absent if hex is */
      expiresAtMs?: number;
      /** If final: its block, or 0 if it was paid on an earlier chain */
      height?: number;
      /** That block, if the node knows its hash */
      blockhash?: string;
      /** If final: whether the transaction is a cancellation. Absent if txid is */
      cancelled?: boolean;
      /** The newest block of the state that was read */
      head: {
        /** Its height */
        height: number;
        /** Its time */
        timeMs: number;
      };
      /** A named payment that became final on this chain at or after this time would have been found; 0 if every one would */
      completeFromMs: number;
    };
  };
  /** An unsigned transaction of version 1, which has no payment id, expiry or references. The inputs are not looked up and no change is added, so all that the outputs leave over is the fee. */
  createrawtransaction: {
    params: {
      /** The outputs to spend. Other fields are ignored, so rows of listunspent fit */
      inputs: {
        /** Transaction that created it */
        txid: string;
        /** Index of the output */
        vout: number;
      }[];
      /** Amounts in TIME by address, or a list of such objects, which may repeat an address. An amount is a string, or a number below 10000000 */
      outputs:
        | {
            [k: string]: string | number;
          }
        | {
            [k: string]: string | number;
          }[];
    };
    /** SSZ as hex */
    result: string;
  };
  /** What a signed or unsigned transaction holds. Nothing is verified, not even its senders. */
  decoderawtransaction: {
    params: {
      /** SSZ of the transaction as hex */
      hex: string;
    };
    result: DecodedTransaction;
  };
  /** Whether the mempool would admit signed transactions now. It admits none, so each is judged without the others. */
  testmempoolaccept: {
    params: {
      /**
       * Up to 25 transactions as hex
       *
       * Items: SSZ of the transaction as hex
       */
      rawtxs: string[];
      /** Refuse a fee above this many TIME for 1,000 bytes; 0 accepts any fee. If absent, the fee may exceed the required one by 0.1 TIME, by 1 % of what goes to other addresses, or by 100 times the fee for its size, whichever is most */
      maxfeerate?: string | number;
    };
    result: {
      /** Transaction id */
      txid: string;
      /** Bytes */
      size: number;
      /** The outputs */
      vout: TransactionOutput[];
      /** Which payment it makes; absent in version 1 */
      terms?: TransactionTerms;
      /** True if the mempool would admit it */
      allowed: boolean;
      /** Set if it is allowed */
      fee?: TimeAmount;
      /** Error code */
      "reject-reason"?: string;
      /** The error's message */
      "reject-details"?: string;
    }[];
  };
  /** The lowest valid fee of a payment in the next block. */
  estimatefee: {
    params: {
      /** Sum of its outputs in TIME, with the change. Needed only under rules version 1, where the fee is a share of it */
      total?: string | number;
      /**
       * Coins that it spends
       *
       * @default 1
       */
      inputs?: number;
      /**
       * Its outputs, with the change
       *
       * @default 2
       */
      outputs?: number;
    };
    result: {
      /** The lowest valid fee */
      fee: TimeAmount;
      /** Set while this node makes payments wait: the fee that would pass them now */
      priorityFee?: TimeAmount;
      /** Bytes of the signed transaction in version 1. Version 2 has the same fee */
      size: number;
      /** Version of the rules that set this fee */
      rulesVersion: number;
    };
  };
  /** Ids of pending transactions. */
  getrawmempool: {
    params: {
      /**
       * Maximum ids to return. A list of this length may be truncated; getmempoolinfo has the count
       *
       * @default 1000
       */
      limit?: number;
    };
    /** Items: txid */
    result: string[];
  };
  /** Size of the mempool, its bounds, the admission window, and the fee rules. */
  getmempoolinfo: {
    params: Record<string, never>;
    result: {
      /** Pending transactions */
      size: number;
      /** Their size */
      bytes: number;
      /** The setting mempool.maxTxs */
      maxTxs: number;
      /** The setting mempool.maxBytes */
      maxBytes: number;
      /** Minimum fee of a transaction */
      minFeeSatoshi: SatoshiText;
      /** Minimum fee in thousandths of its outputs; 0 from rules version 2 on */
      feePermille: number;
      /** From 2 on, many bytes or further outputs cost more than minFeeSatoshi */
      rulesVersion: number;
      /** Minimum value of an output */
      dustSatoshi: SatoshiText;
      /** The admission window: bytes of payments that may be pending */
      windowBytes: number;
      /** Bytes that count against the window */
      pendingBytes: number;
      /** Calls that wait for the window; a batch counts once */
      waitingCalls: number;
      /** Payments refused with RPC_BUSY since the node started */
      refusedCalls: number;
    };
  };
  /** The peers this node is connected to. */
  getpeerinfo: {
    params: Record<string, never>;
    result: {
      /** Node id */
      id: string;
      /** The address that was dialled, or that the peer advertises */
      addr: string;
      /** Remote IP address of the link, which address bans apply to */
      linkIp?: string;
      /** Whether the peer is a validator or a full node */
      role: "validator" | "full";
      /** True if the peer opened the link */
      inbound: boolean;
      /** When the link opened */
      conntimeMs: number;
      /** As reported by the peer; not verified */
      height?: number;
      /** Round-trip time, once it is measured */
      pingMs?: number;
      /** How long the peer has left pings without a response; 0 if it has responded to the last one. A cut link stays open for two minutes, and keeps its pingMs. Absent before 0.4.0 */
      pingWaitMs?: number;
    }[];
  };
  /** Banned node ids and addresses. Only the admin API can change bans. */
  listbanned: {
    params: Record<string, never>;
    result: {
      /** Node id, or an address range */
      target: string;
      /** Who banned it */
      by: "node" | "operator";
      /** Start of the ban, in milliseconds since the Unix epoch */
      sinceMs: number;
      /** Its end */
      untilMs: number;
      /** Why it was banned */
      reason: string;
    }[];
  };
  /** This node's version, id and number of links. */
  getnetworkinfo: {
    params: Record<string, never>;
    result: {
      /** Release of the node */
      version: string;
      /** Node id */
      nodeId: string;
      /** Name of the chain in its genesis */
      chainId: string;
      /** Open links */
      connections: number;
      /** Links that peers opened */
      connections_in: number;
      /** Links that this node opened */
      connections_out: number;
    };
  };
  /** The current consensus height, round and step, and the validators. */
  getconsensusinfo: {
    params: Record<string, never>;
    result: {
      /** Kind of consensus */
      type: "BFT";
      /** Height being decided */
      height: number;
      /** Current round of that height */
      round: number;
      /** newHeight, propose, prevote, precommit or rebroadcast */
      step: string;
      /** Voting power of all validators */
      totalPower: number;
      /** Minimum power to decide */
      quorumPower: number;
      /** Power that may be faulty or Byzantine; 0 with fewer than 4 validators */
      toleratedPower: number;
      /** Validator key of this round's leader */
      leader: string;
      /** This node's validator key */
      self?: string;
      /** This node's next validator key, if it has one */
      nextKey?: string;
      /** The node's validator key, whether or not it votes; null if it has none */
      signer: {
        /** Validator key */
        publicKey: string;
        /** True if the key's past signatures are unknown, so it waits */
        isStateLost: boolean;
        /** First height that it may sign */
        signsFrom: number;
      } | null;
      /** The signer that holds the node's validator key or its next one, if any */
      remoteSigner?: {
        /** Error code, while it gives no signatures */
        problem: string | null;
        /** How long the last signature took */
        delayMs: number | null;
      };
      /** The validators of that height */
      validators: {
        /** Validator key */
        publicKey: string;
        /** Node id */
        nodeId: string;
        /** Voting power */
        power: number;
        /** False if it is convicted, or has failed as leader */
        mayLead: boolean;
      }[];
      /** Validators that signed two conflicting messages */
      ejected: {
        /** Validator key */
        publicKey: string;
        /** Node id */
        nodeId: string;
        /** Height of the block that carries the evidence */
        height: number;
        /** First height at which it no longer votes */
        outFrom: number;
      }[];
    };
  };
  /** Seconds since the node started. */
  uptime: {
    params: Record<string, never>;
    /** Seconds */
    result: number;
  };
  /** Shuts the node down after the response, as SIGTERM does, with exit code 0. Needs the admin token. */
  stop: {
    params: Record<string, never>;
    /** Text for people */
    result: string;
  };
  /** One line for each method, or the parameters of one method. */
  help: {
    params: {
      /** Name of a method */
      command?: string;
    };
    /** Text for people */
    result: string;
  };
  /** The OpenRPC document of this node's methods. */
  "rpc.discover": {
    params: Record<string, never>;
    result: {
      /** Version of the OpenRPC specification */
      openrpc: string;
      /** About the API */
      info: {
        /** Name of the API */
        title: string;
        /** Conventions of all methods */
        description: string;
        /** Version of the API */
        version: string;
      };
      /** The methods of this node */
      methods: {
        /** Name of the method */
        name: string;
        /** What it does */
        description: string;
        /** Its parameters, in the order of their positions */
        params: MethodParameter[];
        /** What it returns */
        result: {
          /** Always result */
          name: string;
          /** Its JSON Schema */
          schema: {
            [k: string]: unknown;
          };
        };
        /** The original node's form */
        "x-original-params"?: MethodParameter[];
      }[];
    };
  };
  /** Active, joining and leaving validators, and the membership rules. */
  getvalidators: {
    params: {
      /** Only this validator */
      publicKey?: string;
    };
    result: {
      /** Height of the newest block */
      height: number;
      /** The validators, including those that join or have left */
      members: {
        /** Validator key */
        publicKey: string;
        /** Its previous key, while evidence against that key can still convict it */
        formerKey?: string;
        /** First height at which the current key signs */
        signsFrom?: number;
        /** Node id */
        nodeId: string;
        /** Key of its node, by which a removal or a withdrawal names it */
        nodeKey: string;
        /** registered: not yet marked ready. joining: starts voting soon. leaving: stops voting soon. left: can still be convicted */
        state: "registered" | "joining" | "active" | "leaving" | "left";
        /** First height at which it votes */
        from?: number;
        /** First height at which it no longer votes */
        until?: number;
        /** Height of the block with evidence against it */
        convictedAt?: number;
        /** Last height for which a block holds its signature */
        lastSigned?: number;
        /** 1, 10 or 100 bonds, and as many shares of the rewards; always one vote */
        tier: "Bronze" | "Silver" | "Gold";
        /** Its locked bond */
        bond: TimeAmount;
        /** Address that gets the bond back */
        owner?: string;
        /** Address that receives its rewards. From rules version 2 on, the address of a replaced key gives way to that of the new one */
        rewardsTo: string;
        /** Earliest height of the block that pays the bond back */
        bondFreeAt?: number;
        /** From rules version 2 on, the block time that must have passed too. Until a checkpoint follows the validator's last height, it is an estimate */
        bondFreeAfterMs?: number;
      }[];
      /**
       * The validators that sign now, as validators.signedRecently of /status
       *
       * Items: Validator key
       */
      signedRecently?: string[];
      /** Bond of a new Bronze validator */
      validatorBond: TimeAmount;
      /** Exits that would leave fewer validators are rejected */
      minValidators: number;
      /** Joins and exits in this epoch */
      setChanges: number;
      /** Maximum joins and exits per epoch */
      maxSetChanges: number;
      /** First height of the next epoch */
      nextEpoch: number;
      /** If absent, anyone who locks the bond may join. If all digits are f, nobody may */
      admissionKey?: string;
      /** True if a quorum admits validators. Nobody holds admissionKey then */
      admitsByVote?: boolean;
    };
  };
  /** The certificate that made a block final: who signed it, with the signatures. */
  getcommit: {
    params: {
      /** Height, at least 1 */
      height: number;
    };
    result: {
      /** Height */
      height: number;
      /** Round that decided the block */
      round: number;
      /** Block that it commits */
      blockhash: string;
      /** Size of the set of that height */
      validators: number;
      /** The validators in the certificate */
      signers: {
        /** Validator key */
        publicKey: string;
        /** Ed25519 signature as hex */
        signature: string;
      }[];
    };
  };
  /** A block's header, its certificate and its validators: what a light client checks. */
  getlightblock: {
    params: {
      /** Height, at least 1 */
      height: number;
    };
    result: {
      /** SSZ of header, certificate and validators */
      hex: string;
    };
  };
  /** The members of `getvalidators`, with the original node's field names. */
  masternodelist: {
    params: Record<string, never>;
    result: {
      /** Number of members */
      total: number;
      /** One entry for each member */
      masternodes: Masternode[];
    };
  };
  /** This node's entry of `masternodelist`. If it has none, the result is only the status "Not a masternode" and a `message`. */
  masternodestatus: {
    params: Record<string, never>;
    result:
      | MasternodeStatus
      | {
          status: "Not a masternode";
          /** Why this node has no entry */
          message: string;
        };
  };
  /** How many of the validators' signatures the chain has counted for the last blocks. */
  getattestationstats: {
    params: {
      /**
       * Heights to read, back from the one before the newest; at most 100 are
       *
       * @default 50
       */
      blocks?: number;
    };
    result: {
      /** Heights that were read */
      blocks: number;
      /** The newest of them; 0 if there is none */
      latest_sequence: number;
      /** One for each validator at each height */
      total_heartbeats: number;
      /** Those that are in the certificate, or in a later block */
      verified_heartbeats: number;
      /** Those that are not */
      missed_heartbeats: number;
      /** Validators that signed at least once */
      unique_masternodes: number;
      /** Verified heartbeats in percent; 0 if there is no height */
      verification_rate: number;
      /** True if fewer heights were read than requested: they are too many or too large, or this node lacks them */
      truncated: boolean;
    };
  };
  /** Which certificates of the last blocks hold a validator's signature. */
  getheartbeathistory: {
    params: {
      /** Its node id, validator key or reward address */
      address: string;
      /**
       * Heights to read, back from the one before the newest; at most 100 are
       *
       * @default 10
       */
      limit?: number;
    };
    result: {
      /** Node id */
      address: string;
      /** Verified ones among recent_heartbeats */
      total_verified_heartbeats: number;
      /** Last height that it signed; 0 if none is known */
      latest_sequence: number;
      /** The heights at which it had a vote, the newest first */
      recent_heartbeats: {
        /** Height */
        sequence: number;
        /** Time of the block, in seconds since the Unix epoch */
        timestamp: number;
        /** Its signature is in the certificate, or in a later block */
        verified: boolean;
        /** All signatures that the chain has for this height */
        witness_count: number;
      }[];
      /** True if fewer heights were read than requested: they are too many or too large, or this node lacks them */
      truncated: boolean;
    };
  };
  /** Validators' locked bonds. They are not included in any address's balance. */
  getbonds: {
    params: {
      /** Only bonds owned by this address */
      address?: string;
    };
    result: {
      /** Sum of the listed bonds */
      total: TimeAmount;
      /** One entry for each locked bond */
      bonds: {
        /** Validator key */
        publicKey: string;
        /** Address that the bond is returned to */
        owner: string;
        /** It has locked 1, 10 or 100 bonds */
        tier: "Bronze" | "Silver" | "Gold";
        /** TIME, decimal */
        amount: string;
        /** The same in satoshi (1 TIME = 100000000) */
        satoshi: SatoshiText;
        /** Absent if its validator has not left */
        freeAt?: number;
        /** From rules version 2 on, the block time that must have passed too. Until a checkpoint follows the validator's last height, it is an estimate */
        freeAfterMs?: number;
      }[];
    };
  };
  /** Validators convicted of double signing or of a false header, with the proof. An entry is removed once the bond is released. */
  getevidence: {
    params: {
      /** Only this validator */
      publicKey?: string;
    };
    result: {
      /** Validator key that signed both */
      publicKey: string;
      /** Height of the block that carries the proof */
      convictedAt: number;
      /** Absent if this node no longer keeps that block, or if a report convicted it */
      proof?: {
        /** Which message it signed twice */
        kind: "doublePrevote" | "doublePrecommit" | "doubleProposal";
        /** Height that it signed twice */
        height: number;
        /** Round in which it signed twice */
        round: number;
        /** One of the two conflicting messages */
        first: SignedMessage;
        /** The other one */
        second: SignedMessage;
      };
      /** The transaction that reported its false header */
      report?: string;
    }[];
  };
  /** The active rules, a scheduled change, and the proposals on rules and members with their approvals. */
  getrules: {
    params: Record<string, never>;
    result: {
      /** Height of the newest block */
      height: number;
      /** The rules of the next block */
      active: {
        /** Version of the rules */
        version: number;
        /** Their first block; 0 if they are those of the genesis */
        since: number;
        /** The parameters that a vote can change */
        parameters: {
          /** Satoshi */
          minFee: string;
          /** Satoshi */
          dust: string;
          /** Satoshi */
          slotReward: string;
          /** Validators */
          minValidators: string;
          /** Joins and exits */
          setChangesPerEpoch: string;
          /** Blocks; 0 if silent validators stay */
          maxSilentBlocks: string;
          /** Bytes */
          maxBlockBytes: string;
        };
        /** Absent if anyone who locks the bond may join; all f if nobody may */
        admissionKey?: string;
        /** True if a quorum admits validators. Nobody holds admissionKey then */
        admitsByVote?: boolean;
      };
      /** A change that a quorum has approved */
      scheduled?: RuleChange;
      /** The changes that validators approve */
      proposals: RuleProposal[];
      /** From rules version 3 on: the admissions and removals that validators approve */
      memberProposals?: MemberProposal[];
      /** Voting power that schedules a change, or that admits or removes a validator */
      quorum: number;
      /** Newest version that this node can execute */
      newestVersion: number;
      /** Set while the chain should vote for newer rules: why, and how */
      advice?: string;
      /** Always 0. A node of 0.3.0 counts the validators that keep it from accepting the chain's first vote on the rules */
      missingSupport: number;
      /** Those validators */
      missingValidators?: {
        /** Validator key */
        publicKey: string;
        /** True if its release is the cause */
        connected: boolean;
      }[];
    };
  };
  /** Locks the bond for this node's validator key. Needs the admin token. */
  registervalidator: {
    params: {
      /**
       * Locks 1, 10 or 100 bonds
       *
       * @default "Bronze"
       */
      tier?: "Bronze" | "Silver" | "Gold";
      /** Address that receives the rewards and the returned bond. Default: the wallet's */
      owner?: string;
      /** Output of `time-cli validator admit`, if the network has an admission key. Not needed if it admits by vote */
      admission?: string;
      /** Maximum fee in TIME, like time-cli's --max-fee. Default: 0.1 */
      maxFee?: string;
    };
    result: ValidatorRequestStatus;
  };
  /** Lets this node's registered validator vote. Needs the admin token. */
  readyvalidator: {
    params: {
      /** Maximum fee in TIME, like time-cli's --max-fee. Default: 0.1 */
      maxFee?: string;
    };
    result: ValidatorRequestStatus;
  };
  /** Lets this node's validator leave. Needs the admin token. */
  exitvalidator: {
    params: {
      /** Maximum fee in TIME, like time-cli's --max-fee. Default: 0.1 */
      maxFee?: string;
      /**
       * Exit even if too few of the remaining validators are signing
       *
       * @default false
       */
      force?: boolean;
    };
    result: ValidatorRequestStatus;
  };
  /** Pays from admin.walletKeyFile, and returns once the payment is final. After 8 s it fails with NODE_PAYMENT_UNKNOWN: then repeat the call with its requestId. Needs the admin token and admin.allowPayments. Without a requestId, an equal call within ten minutes pays nothing and fails with PAYMENT_REPEATED. */
  sendtoaddress: {
    params: {
      /** The receiver, with or without a reference */
      address: string;
      /** TIME with at most 8 decimals: a string, or a number below 10,000,000 */
      amount: string | number;
      /** Maximum fee in TIME. Default: 1 % of the amount, or 0.1 if that is more */
      maxFee?: string | number;
      /** The payment's idempotency key, which the ledger remembers: 1 to 64 letters, digits or _ . : -. All calls with one id together pay once. It needs rules version 4 */
      requestId?: string;
    };
    /** The final transaction */
    result: string;
  };
  /** Turns the smallest coins of admin.walletKeyFile into one, and waits as sendtoaddress does. Needs the admin token. */
  mergeutxos: {
    params: {
      /**
       * Fail if there are fewer coins
       *
       * @default 2
       */
      min_count?: number;
      /**
       * Most coins to merge; one transaction takes 488
       *
       * @default 100
       */
      max_count?: number;
      /** Fail unless this is the wallet's address */
      address?: string | null;
      /** Maximum fee in TIME. Default: 1 % of the amount, or 0.1 if that is more */
      maxFee?: string | number;
      /** The payment's idempotency key, which the ledger remembers: 1 to 64 letters, digits or _ . : -. All calls with one id together pay once. It needs rules version 4 */
      requestId?: string;
    };
    result: {
      /** Transaction id */
      txid: string;
      /** Coins spent */
      merged_count: number;
      /** Their sum in satoshi; rounded above 2^53 */
      total_value: number;
      /** In satoshi */
      fee: number;
      /** The new coin in satoshi; rounded above 2^53 */
      final_value: number;
      /** TIME, decimal */
      amount: string;
      /** The same in satoshi (1 TIME = 100000000) */
      satoshi: SatoshiText;
      /** Text for people */
      message: string;
    };
  };
}
