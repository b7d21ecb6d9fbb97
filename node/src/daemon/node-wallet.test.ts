// The wallet refuses what `time-cli validator` refuses. e2e/process/admin.test.ts has the requests that succeed.

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { type Member, NEVER } from "@timecoin/protocol/types/validator-state";
import { formatKeyReference } from "@timecoin/runtime/signer/key-reference";
import { expect, it, onTestFinished } from "vitest";
import { FakeNode, fakeHash, NODE, RICH, VALIDATOR } from "../../test/fake-node.ts";
import { type NodeWalletOptions, nodeWallet } from "./node-wallet.ts";

/** A wallet without coins, on a chain whose members are made from the node's own. */
function walletWith(
  node: FakeNode,
  membersOf: (own: Member) => Member[],
  references: Record<string, Uint8Array> = {},
) {
  const directory = mkdtempSync(join(tmpdir(), "timecoin-wallet-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [walletKeyFile, validatorKeyFile, nodeKeyFile] = [RICH, VALIDATOR, NODE].map(
    ({ seed }, i) => {
      const file = join(directory, `${i}.json`);
      writeFileSync(file, formatSeed(seed), { mode: 0o600 });
      return file;
    },
  );
  const keys: Record<string, string | undefined> = { validatorKeyFile, nodeKeyFile };
  for (const [setting, publicKey] of Object.entries(references)) {
    const file = join(directory, setting);
    writeFileSync(file, formatKeyReference(publicKey, `${"ab".repeat(20)}@127.0.0.1:24006`));
    keys[setting] = file;
  }
  const config = {
    admin: { walletKeyFile },
    keys,
  } as NodeWalletOptions["config"];
  const head = node.api.head();
  const members = head.validatorState.members.flatMap(membersOf);
  const api = {
    ...node.api,
    head: () => ({ ...head, validatorState: { ...head.validatorState, members } }),
  };
  return nodeWallet({ config, api, log: { info: () => undefined } });
}

/** The checks are passed. */
const UNPAID = { code: "FUNDS_INSUFFICIENT" };

it("sends no ready while the key has no sign state", async () => {
  const node = new FakeNode();
  const wallet = walletWith(node, (own) => [{ ...own, from: NEVER }]);
  await expect(wallet.request({ kind: "ready" })).rejects.toMatchObject(UNPAID);
  node.signer = { publicKey: VALIDATOR.publicKey, isLost: true, signsFrom: 1 };
  await expect(wallet.request({ kind: "ready" })).rejects.toMatchObject({
    code: "VALIDATOR_KEY_WAITS",
  });
});

it("sends an exit that leaves only silent validators only if it is forced", async () => {
  const wallet = walletWith(new FakeNode(), (own) => [
    own,
    ...[1, 2, 3, 4].map((n) => ({
      ...own,
      validator: { ...own.validator, publicKey: fakeHash(n) },
    })),
  ]);
  await expect(wallet.request({ kind: "exit", force: false })).rejects.toMatchObject({
    code: "VALIDATOR_NEEDED",
  });
  await expect(wallet.request({ kind: "exit", force: true })).rejects.toMatchObject(UNPAID);
});

const IN_SIGNER = {
  code: "KEY_IN_SIGNER",
  message: expect.stringContaining("time-cli validator exit"),
};

it.each([
  ["its key", { validatorKeyFile: VALIDATOR.publicKey }, IN_SIGNER],
  ["the key that it has changed to", { nextValidatorKeyFile: VALIDATOR.publicKey }, IN_SIGNER],
  ["only a future key", { nextValidatorKeyFile: fakeHash(1) }, UNPAID],
])("signs a request only with a local key: a signer holds %s", async (_, references, error) => {
  const wallet = walletWith(new FakeNode(), (own) => [own], references);
  await expect(wallet.request({ kind: "exit", force: true })).rejects.toMatchObject(error);
});
