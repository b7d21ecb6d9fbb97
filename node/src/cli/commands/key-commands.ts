// `time-cli keys …` and `time-cli address`: make, show and check key files. A seed is never printed.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { generateKeyPair, isTorsionFree, nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { CodedError } from "@timecoin/protocol/types/errors";
import { plainHex } from "@timecoin/protocol/types/user-text";
import { foreignAccess, writeNewFile } from "@timecoin/runtime/local-files";
import type { Command } from "commander";
import type { CliIo } from "../cli-io.ts";
import { readStoredKey } from "../stored-key.ts";
import { readKeyring } from "../wallet-store.ts";
import { oneOf, show } from "./command-tools.ts";

export const KEY_FILE_MODE = 0o600;
const FIELDS = ["publicKey", "nodeId", "testnetAddress", "mainnetAddress"] as const;

/** What may be known of a key. */
const publicFacts = (publicKey: Uint8Array) => ({
  publicKey: toHex(publicKey),
  nodeId: nodeIdOf(publicKey),
  testnetAddress: addressOf(publicKey, "testnet"),
  mainnetAddress: addressOf(publicKey, "mainnet"),
});

function publicKeyOfArgument(source: string): Uint8Array {
  if (!/^[0-9a-f]{64}$/.test(plainHex(source))) return readKeyring(source).publicKeys[0];
  const publicKey = fromHex(plainHex(source), 32);
  if (isTorsionFree(publicKey)) return publicKey;
  throw new CodedError("CLI_USAGE", `${source} is not a public key that the network admits`);
}

function addGenerate(keys: Command, io: CliIo): void {
  keys
    .command("generate <file>")
    .description(
      "write a new key to a file with mode 0600; never overwrites a file. Its nodeId is the id in ID@HOST:PORT, and in a signer's --node and --admin",
    )
    .action((file: string, _options: unknown, command: Command) => {
      const { seed, publicKey } = generateKeyPair(io.randomBytes(32));
      writeNewFile(file, formatSeed(seed), KEY_FILE_MODE);
      seed.fill(0);
      show(io, command, { file, ...publicFacts(publicKey) });
    });
}

function addShow(keys: Command, io: CliIo): void {
  keys
    .command("show <file>")
    .description("show the public key, nodeId and addresses of a key file or key reference")
    .option("--field <name>", `only one of ${FIELDS.join(", ")}`, oneOf(FIELDS))
    .action((file: string, { field }: { field?: (typeof FIELDS)[number] }, command: Command) => {
      const facts = publicFacts(readStoredKey(file).publicKey);
      show(io, command, field === undefined ? facts : facts[field]);
    });
}

const permissionsOf = (file: string): string =>
  foreignAccess(file) === 0 ? "only the owner may read it" : "others may read it: chmod 600";

function addInspect(keys: Command, io: CliIo): void {
  keys
    .command("inspect <file>")
    .description(
      "check a key file: its format, that its keys match, and its permissions. For a key reference, show its signer",
    )
    .action((file: string, _options: unknown, command: Command) => {
      const { publicKey, signer } = readStoredKey(file);
      const custody =
        signer === undefined
          ? { permissions: permissionsOf(file) }
          : { permissions: "anyone may read it: it holds no secret", signer: signer.text };
      show(io, command, { file, ...publicFacts(publicKey), intact: true, ...custody });
    });
}

export function addKeyCommands(program: Command, io: CliIo): void {
  const keys = program.command("keys").description("create, show and check key files");
  addGenerate(keys, io);
  addShow(keys, io);
  addInspect(keys, io);
  program
    .command("address <key>")
    .description(
      "the address of a key file, a key reference or a public key in hex; the first one of a wallet file",
    )
    .option("--mainnet", "for mainnet instead of testnets and devnets", false)
    .action((key: string, { mainnet }: { mainnet: boolean }, command: Command) => {
      const address = addressOf(publicKeyOfArgument(key), mainnet ? "mainnet" : "testnet");
      show(io, command, address);
    });
}
