// The signer and the sign hold of an amnesia culprit, which remembers nothing of what its key has signed.

import type { SigningKey } from "@timecoin/protocol/crypto/keys";
import { SignHold } from "../../src/driver/safety/sign-hold.ts";
import type { DurableSigner } from "../../src/ports.ts";

/** Signs whatever it is asked to, as if nothing had been signed before. */
export const forgetful = (key: SigningKey): DurableSigner => ({
  publicKey: key.publicKey,
  minHeight: 0,
  last: undefined,
  isLost: false,
  forget: () => undefined,
  beginAsNew: () => undefined,
  sign: ({ signBytes }) => ({ ok: true, signature: key.sign(signBytes) }),
});

/** Lets everything be signed at once. */
export class HeedlessHold extends SignHold {
  constructor() {
    const none = { isLost: false, holdHeights: 0, head: 0, floor: 0 };
    super({ ...none, othersNeeded: () => 0, comparedNeeded: () => 0 });
  }

  override refusal(): undefined {
    return undefined;
  }

  override mayBegin(): boolean {
    return true;
  }
}
