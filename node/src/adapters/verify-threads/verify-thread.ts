// The program of a thread that verifies signatures. It proves the verify rule as the daemon does at its start, and
// then works until verify-threads.ts ends it. Its data is the memory of the queue.

import { workerData } from "node:worker_threads";
import { verifySignature } from "../../crypto/verify/verify.ts";
import { assertVerifyRule } from "../../crypto/verify/verify-selftest.ts";
import { SignatureQueue } from "./signature-queue.ts";

assertVerifyRule(verifySignature, "libsodium in a worker thread");
const queue = new SignatureQueue(workerData as SharedArrayBuffer);
for (let slot = 0; ; queue.waitFor(slot)) slot = queue.workFrom(slot);
