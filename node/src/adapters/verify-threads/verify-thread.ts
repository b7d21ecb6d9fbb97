// A worker thread. It checks the verification rule, as the daemon does at startup, and then works until it is
// terminated.

import { workerData } from "node:worker_threads";
import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { assertVerifyRule } from "@timecoin/protocol/crypto/verify/verify-selftest";
import { type SharedMemory, SharedWork } from "./shared-work.ts";

assertVerifyRule(verifySignature, "libsodium in a worker thread");
new SharedWork(workerData as SharedMemory).run();
