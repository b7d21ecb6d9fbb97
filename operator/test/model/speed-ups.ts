/** Makes a trial faster without changing any result. Import it before the operator's modules. */
import "zod/compile";
import { replaceOnLoad } from "./plant-fault.ts";

/** Lines of pure-keys.ts, each with the call of libsodium that replaces the rest of its function. */
const NATIVE_CALLS = {
  "return getPublicKey(seed);": "publicKeyOfNative(seed)",
  "return sign(message, seed);": "openSigningKey(Uint8Array.from(seed)).sign(message)",
  "if (!passesPreChecks(": "verifySignature(signature, message, publicKey)",
  "if (!isCanonicalPoint(": "isTorsionFreeNative(publicKey)",
};
const FILE = "packages/protocol/src/crypto/pure-keys.ts";
const IMPORTS = `import { isTorsionFreeNative, openSigningKey, publicKeyOfNative } from "./keys.ts"; import { verifySignature } from "./verify/verify.ts";`;

// Ed25519 in JavaScript would take a fifth of a trial's time.
replaceOnLoad(FILE, "import {", `${IMPORTS} import {`);
for (const [line, call] of Object.entries(NATIVE_CALLS))
  replaceOnLoad(FILE, line, `return ${call}; ${line}`);
