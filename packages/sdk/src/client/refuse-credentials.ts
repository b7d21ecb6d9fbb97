// Rejects a URL with credentials before it is printed or used. Neither RPC nor the admin API accepts them, and an error
// that printed the URL would leak the password.

import { CodedError } from "@timecoin/protocol/types/errors";

/** @throws CodedError CLI_USAGE, which does not repeat the URL. */
export function refuseCredentials(url: string, option: string): void {
  if (!URL.canParse(url)) return;
  const { username, password } = new URL(url);
  if (username === "" && password === "") return;
  throw new CodedError("CLI_USAGE", `${option} holds a user or a password; the node takes none`);
}
