// Wraps a test node's signer: adds crash points before and after each write, and reports every signature.

import type { DurableSigner, SignRequest } from "../src/ports.ts";

export interface SignerTrace {
  readonly point: () => void;
  readonly signed: (request: SignRequest) => void;
}

export const tracedSigner = (signer: DurableSigner, trace: SignerTrace): DurableSigner => ({
  publicKey: signer.publicKey,
  get minHeight() {
    return signer.minHeight;
  },
  get last() {
    return signer.last;
  },
  get isLost() {
    return signer.isLost;
  },
  forget(height) {
    trace.point();
    signer.forget(height);
    trace.point();
  },
  beginAsNew: () => signer.beginAsNew(),
  sign(request) {
    trace.point();
    const result = signer.sign(request);
    if (result.ok) trace.signed(request);
    trace.point();
    return result;
  },
});
