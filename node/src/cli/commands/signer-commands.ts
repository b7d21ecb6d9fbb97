// `time-cli signer …`: an administrator's requests to `timed signer` (docs/design/signing.md#signers). They need no
// node.

import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { CodedError, orThrow } from "@timecoin/protocol/types/errors";
import { PUBLIC_FILE_MODE } from "@timecoin/runtime/founding-commands";
import { writeNewFile } from "@timecoin/runtime/local-files";
import { type PeerAddress, parsePeerAddress } from "@timecoin/runtime/peer-address";
import { formatKeyReference } from "@timecoin/runtime/signer/key-reference";
import type { SignerClient } from "@timecoin/runtime/signer/signer-client";
import { type HeldKey, MAX_KEY_VERSION } from "@timecoin/runtime/signer/signer-protocol";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { CliIo } from "../cli-io.ts";
import { identityOption, type SignerIdentity } from "../stored-key.ts";
import { refuseExisting } from "../wallet-store.ts";
import { show, warn } from "./command-tools.ts";
import { hexOption } from "./request-tools.ts";

interface SignerOptions {
  readonly signer: PeerAddress;
  readonly signerIdentity: SignerIdentity;
}
interface KeyOptions extends SignerOptions {
  readonly keyVersion?: number;
  readonly publicKey?: string;
  readonly out?: string;
}
interface ChainOptions extends SignerOptions {
  readonly genesisHash: string;
}
interface RewindOptions extends ChainOptions {
  readonly height: number;
  readonly force?: true;
}

interface Call<Options> {
  readonly io: CliIo;
  readonly command: Command;
  readonly client: SignerClient;
  readonly options: Options;
}

const STEPS = { 1: "proposal", 2: "prevote", 3: "precommit" } as const;

const describeKey = ({ publicKey, backend, version }: HeldKey): string =>
  `${publicKey} (${backend}${version === undefined ? "" : `, version ${version}`})`;

async function status({ io, command, client }: Call<SignerOptions>): Promise<void> {
  const found = orThrow(await client.request({ method: "status" }));
  const { keys, problem, genesisHash, last, hasNode } = found;
  const lines = [
    ...(keys.length === 0 ? ["no usable key"] : keys.map((held) => `key ${describeKey(held)}`)),
    genesisHash === null ? "no chain yet: the first vote selects it" : `genesis ${genesisHash}`,
    last === null
      ? "no signature on record"
      : `last signature: the ${STEPS[last.step]} in round ${last.round} of height ${last.height}`,
    hasNode ? "a node is signing with it" : "no node is signing with it",
  ];
  show(io, command, found, `${lines.join("\n")}\n`);
  if (problem !== null) throw new CodedError("SIGNER_BACKEND", problem);
}

async function chooseKey({ client, options }: Call<KeyOptions>): Promise<HeldKey> {
  const create = async (version: number) =>
    orThrow(await client.request({ method: "createKey", version }));
  if (options.keyVersion !== undefined) return await create(options.keyVersion);
  const typed = options.publicKey;
  const wanted = typed === undefined ? undefined : toHex(hexOption(typed, 32, "--public-key"));
  const { keys, problem } = orThrow(await client.request({ method: "status" }));
  const named = keys.find(({ publicKey }) => publicKey === wanted);
  if (named !== undefined) return named;
  // The list lacks the keys of a back end that is down.
  if (problem !== null) throw new CodedError("SIGNER_BACKEND", problem);
  if (wanted !== undefined)
    throw new CodedError("SIGNER_KEY_UNKNOWN", `the signer does not hold the key ${wanted}`);
  if (keys.length <= 1) return keys[0] ?? (await create(1));
  throw new CodedError(
    "CLI_USAGE",
    `the signer holds ${keys.length} keys, which time-cli signer status lists. Choose one with --public-key or --key-version`,
  );
}

async function key(call: Call<KeyOptions>): Promise<void> {
  const { io, command, options } = call;
  const { out, signer } = options;
  if (out !== undefined) refuseExisting(out);
  const held = await chooseKey(call);
  const reference = formatKeyReference(fromHex(held.publicKey), signer.text);
  if (out === undefined) return io.out(reference);
  writeNewFile(out, reference, PUBLIC_FILE_MODE);
  show(io, command, { file: out, ...held, signer: signer.text });
}

const genesisHashIn = ({ genesisHash }: ChainOptions): string =>
  toHex(hexOption(genesisHash, 32, "--genesis-hash"));

async function serve({ io, command, client, options }: Call<ChainOptions>): Promise<void> {
  const genesisHash = genesisHashIn(options);
  const { changed } = orThrow(await client.request({ method: "serve", genesisHash }));
  const text = `the signer ${changed ? "now" : "already"} signs only for the genesis ${genesisHash}`;
  show(io, command, { genesisHash, changed }, `${text}\n`);
}

async function rewind({ io, command, client, options }: Call<RewindOptions>): Promise<void> {
  const [genesisHash, { height }] = [genesisHashIn(options), options];
  const risk = `after a rewind, the validator can sign the heights above ${height} of the genesis ${genesisHash} a second time. Anyone who has an earlier signature can then have it ejected and part of its bond burned. If a third of the validators sign twice, the chain can fork`;
  if (options.force !== true)
    throw new CodedError("CLI_USAGE", `nothing was changed: ${risk}`, {
      action:
        "Rewind only if the whole chain was restored to this height, or if the key that signed above it was replaced. Then stop the node, and add --force.",
    });
  const { changed } = orThrow(await client.request({ method: "rewind", genesisHash, height }));
  if (changed) warn(io, command, risk);
  const text = changed
    ? `the signer signs again from height ${height + 1}`
    : `nothing was changed: the signer has no signature above height ${height} on record`;
  show(io, command, { genesisHash, height, changed }, `${text}\n`);
}

function addressOption(text: string): PeerAddress {
  const parsed = parsePeerAddress(text.trim());
  if (parsed.ok) return parsed.value;
  throw new InvalidArgumentError(`${parsed.reason}.`);
}

const GENESIS_HASH = ["--genesis-hash <hex>", "the chain, as `genesis hash` prints it"] as const;

export function addSignerCommands(program: Command, io: CliIo): void {
  const signer = program
    .command("signer")
    .description("administer a `timed signer`, which holds a validator's key outside its node");
  const add = <O extends SignerOptions>(name: string, run: (call: Call<O>) => Promise<void>) =>
    signer
      .command(name)
      .requiredOption(
        "--signer <id@host:port>",
        "the signer; its id is the nodeId of its --identity",
        addressOption,
      )
      .addOption(
        identityOption("key file whose nodeId is in the signer's --admin").makeOptionMandatory(),
      )
      .action((options: O, command: Command) => {
        const client = options.signerIdentity.clientOf(options.signer);
        return run({ io, command, client, options }).finally(() => client.close());
      });
  add("status", status).description(
    "show its keys, chain and last signature; fails if it cannot use its keys. The node key may also be the identity",
  );
  add("key", key)
    .description(
      "write a key reference, which stands in for a key file. By default it names the signer's only key, or creates version 1 in Vault",
    )
    .option(
      "--key-version <number>",
      "this version of the key in Vault, which is created if it does not exist",
      wholeNumber(1, MAX_KEY_VERSION),
    )
    .addOption(new Option("--public-key <hex>", "this key of the signer").conflicts("keyVersion"))
    .option("--out <file>", "where to write; standard output if absent. Never overwrites a file");
  add("serve", serve)
    .description("sign for another chain from now on; the sign state of the current one is kept")
    .requiredOption(...GENESIS_HASH);
  add("rewind", rewind)
    .description(
      "dangerous: forget the signatures above a height. The validator can then sign twice, and be ejected for it",
    )
    .requiredOption(...GENESIS_HASH)
    .requiredOption(
      "--height <height>",
      "the last height that is not signed again",
      wholeNumber(0, Number.MAX_SAFE_INTEGER),
    )
    .option("--force", "accept the risk; without it, the command only explains it");
}
