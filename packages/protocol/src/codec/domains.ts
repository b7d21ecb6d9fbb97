// The domain of every signature and hash: 16 bytes that name its purpose. This module has no imports, so that key
// handling in the operator and in browsers does not load the codec.

function domain(name: string): Uint8Array {
  const bytes = new Uint8Array(16);
  bytes.set(new TextEncoder().encode(name));
  return bytes;
}

/** 16 bytes each, zero padded; a new purpose gets a new line, a changed rule a new suffix. */
export const DOMAINS = {
  vote: domain("TIME/vote/1"),
  proposal: domain("TIME/proposal/1"),
  transaction: domain("TIME/tx/1"),
  txSignature: domain("TIME/tx-sig/1"),
  witness: domain("TIME/witness/1"),
  header: domain("TIME/header/2"),
  certificate: domain("TIME/cert/1"),
  validatorSet: domain("TIME/valset/1"),
  state: domain("TIME/state/2"),
  validatorState: domain("TIME/vstate/3"),
  validatorStateOfRules0: domain("TIME/vstate/1"),
  evidence: domain("TIME/evidence/1"),
  utxo: domain("TIME/utxo/1"),
  genesis: domain("TIME/genesis/1"),
  possession: domain("TIME/possess/1"),
  register: domain("TIME/register/1"),
  admission: domain("TIME/admission/1"),
  ready: domain("TIME/ready/1"),
  exit: domain("TIME/exit/1"),
  rotate: domain("TIME/rotate/1"),
  approve: domain("TIME/approve/1"),
  memberVote: domain("TIME/member/1"),
  withdraw: domain("TIME/withdraw/1"),
  ruleChange: domain("TIME/change/1"),
  latePrecommit: domain("TIME/late/1"),
  usedKey: domain("TIME/used-key/1"),
  payout: domain("TIME/payout/1"),
  paymentId: domain("TIME/payment/1"),
  order: domain("TIME/order/1"),
  marker: domain("TIME/marker/1"),
  hello: domain("TIME/hello/1"),
  heightReport: domain("TIME/height/1"),
  backup: domain("TIME/backup/1"),
  leaderOrder: domain("TIME/leader/1"),
  walletFile: domain("TIME/wallet/1"),
  founding: domain("TIME/founding/1"),
} as const;
