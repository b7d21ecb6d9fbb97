// The program of the thread that writes the history (write-thread.ts). Its workerData is the directory of a database
// that the main thread has open. It sends one message when it is ready, and one for each write.

import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import { Database } from "../adapters/level-store/database.ts";
import { applyWrite, type Write } from "./write.ts";
import type { Reply } from "./write-thread.ts";

const port = parentPort as MessagePort;
const reply = (message: Reply): void => port.postMessage(message);
const db = new Database(workerData as string, {
  keyEncoding: "view",
  valueEncoding: "view",
  multithreading: true,
  createIfMissing: false,
});
await db.open();
port.on("message", (write: Write) => {
  applyWrite(db, write).then(
    (names) => reply({ names }),
    // A cloned error would lose its code.
    ({ code, message }: NodeJS.ErrnoException) => reply({ error: { code, message } }),
  );
});
port.postMessage("ready");
