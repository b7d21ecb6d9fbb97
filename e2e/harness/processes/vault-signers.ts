// Founds a local network with keys that are created in Vault, behind one `timed signer` for each validator.

import { randomBytes } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { initSignState } from "@timecoin/node/adapters/signer/init-sign-state";
import { signStatePath } from "@timecoin/node/adapters/signer/sign-state-file";
import { memoryFlags } from "@timecoin/node/devnet/memory-flags";
import { fromHex } from "@timecoin/protocol/codec/hex";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { generateKeyPair, nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { type GenesisFile, genesisHashOf } from "@timecoin/protocol/genesis";
import { orThrow } from "@timecoin/protocol/types/errors";
import { readKeyFile } from "@timecoin/runtime/local-files";
import { formatKeyReference } from "@timecoin/runtime/signer/key-reference";
import { SignerClient } from "@timecoin/runtime/signer/signer-client";
import { keyInSigner, provenValidator } from "@timecoin/sdk/validators/validator-key";
import { signerOf } from "@timecoin/sdk/validators/validator-requests";
import { waitFor } from "../../../tools/programs/wait-for.ts";
import { freePort } from "./free-port.ts";
import { type LocalNetwork, type LocalNode, TIMED } from "./local-network.ts";
import { LoggedProgram } from "./logged-program.ts";
import type { VaultAdmin } from "./vault-admin.ts";

const START_MS = 120_000;

interface FoundingContext {
  readonly network: LocalNetwork;
  readonly vault: VaultAdmin;
  readonly entry: string;
  readonly running: AsyncDisposableStack;
}

/** Replaces the keys, the genesis and the sign states of a network that has never run. The result ends the signers. */
export async function foundInVault(
  network: LocalNetwork,
  vault: VaultAdmin,
  entry = TIMED,
): Promise<AsyncDisposable> {
  await using running = new AsyncDisposableStack();
  const validators: GenesisFile["validators"] = [];
  for (const node of network.nodes)
    validators.push(await createValidator(node, { network, vault, entry, running }));
  writeFileSync(
    network.paths.genesis,
    JSON.stringify({ ...JSON.parse(network.genesisText), validators }),
  );
  const genesisHash = genesisHashOf(network.genesis);
  for (const { name, publicKey } of validators) {
    const statePath = signStatePath(network.paths.dataDirectory(name));
    rmSync(statePath);
    initSignState({ statePath, genesisHash, publicKey: fromHex(publicKey), seenHeight: 0 });
  }
  return running.move();
}

async function createValidator(node: LocalNode, context: FoundingContext) {
  const { paths, plan } = context.network;
  const { name } = node.plan;
  const admin = generateKeyPair(randomBytes(32));
  const address = await startSigner(node, nodeIdOf(admin.publicKey), context);
  const client = new SignerClient({ address, identity: admin.seed });
  try {
    return await waitFor(`the signer of ${name} creates a key`, START_MS, async () => {
      const publicKey = fromHex(
        orThrow(await client.request({ method: "createKey", version: 1 })).publicKey,
      );
      const signer = `${address.id}@${address.host}:${address.port}`;
      writeFileSync(paths.validatorKey(name), formatKeyReference(publicKey, signer));
      const keys = {
        validator: keyInSigner(client, publicKey),
        node: signerOf(readKeyFile(paths.nodeKey(name))),
      };
      return { done: await provenValidator(plan.chainId, name, keys) };
    });
  } finally {
    client.close();
  }
}

async function startSigner(node: LocalNode, adminId: string, context: FoundingContext) {
  const { network, vault, entry, running } = context;
  const { name } = node.plan;
  const at = (file: string): string => join(network.paths.nodeDirectory(name), file);
  const key = `${network.plan.chainId}-${name}`;
  const identity = generateKeyPair(randomBytes(32));
  writeFileSync(at("signer-key.json"), formatSeed(identity.seed), { mode: 0o600 });
  writeFileSync(at("vault-token"), await vault.tokenFor(key), { mode: 0o600 });
  const port = await freePort();
  const args = [...memoryFlags(process.env), entry, "signer", "--port", `${port}`];
  args.push("--data-dir", at("signer"), "--identity", at("signer-key.json"));
  args.push("--node", network.nodeIdOf(node), "--admin", adminId);
  args.push(
    "--vault-address",
    vault.url,
    "--vault-key",
    key,
    "--vault-token-file",
    at("vault-token"),
  );
  const signer = new LoggedProgram(`signer-${name}`, process.execPath, args);
  running.defer(async () => void (await signer.end("SIGKILL")));
  return { id: nodeIdOf(identity.publicKey), host: "127.0.0.1", port };
}
