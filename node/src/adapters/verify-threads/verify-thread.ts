// A verification worker thread. It checks the verification rule, as the daemon does at startup, and
// then works until it is terminated. Its workerData is the queue's memory.

import { workerData } from "node:worker_threads";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { assertVerifyRule } from "@timecoin/protocol/crypto/verify/verify-selftest";
import { SignatureQueue } from "./signature-queue.ts";

assertVerifyRule(verifySignature, "libsodium in a worker thread");
const queue = new SignatureQueue(workerData as SharedArrayBuffer);
for (let slot = 0; ; queue.waitFor(slot)) slot = queue.workFrom(slot);
