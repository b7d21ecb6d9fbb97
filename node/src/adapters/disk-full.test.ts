import { CodedError } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { namingFullDisk } from "./disk-full.ts";

const ofSystem = (code: string): Error => Object.assign(new Error(`${code}: write`), { code });
const ofLevel = (text: string): Error =>
  new Error("Database failed to open", { cause: new Error(`IO error: /d/LOG: ${text}`) });

it.each([
  ofSystem("ENOSPC"),
  new CodedError("SIGN_DISK", "/d/sign-state", { cause: ofSystem("EDQUOT") }),
  new CodedError("DATA_DIR_UNUSABLE", "/d", { cause: ofLevel("No space left on device") }),
  ofLevel("Quota exceeded"),
])("names a full disk behind %s, and keeps the message and the code", (error) => {
  expect(namingFullDisk(error)).toMatchObject({
    code: "STORE_DISK_FULL",
    message: expect.stringContaining(error.message),
    details: { replacedCode: error instanceof CodedError ? error.code : "NODE_FATAL" },
  });
});

it.each([
  new CodedError("WAL_DISK_FULL", "/d/wal", { cause: ofSystem("ENOSPC") }),
  new CodedError("SIGN_DISK", "/d/sign-state", { cause: ofSystem("EIO") }),
  new CodedError("CONFIG_INVALID", 'unknown key "no space left on device"'),
  new Error("bucket quota exceeded"),
])("leaves %s as it is", (error) => {
  expect(namingFullDisk(error)).toBe(error);
});
