// `time-cli genesis …`: the entry of a member or a party, the genesis.json of a network, its hash and its contents.

import { formatTime } from "@timecoin/protocol/codec/amount";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf, encodeAddress } from "@timecoin/protocol/crypto/address";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis, genesisHashOf, parseGenesis } from "@timecoin/protocol/genesis";
import { addressNetworkOf } from "@timecoin/protocol/genesis/address-network";
import { firstSupplyOf, stateFileOf } from "@timecoin/protocol/genesis/inherited-state";
import { admitsByVote } from "@timecoin/protocol/ledger/params";
import { CodedError, faultsOf, orThrow } from "@timecoin/protocol/types/errors";
import { NEWEST_RULES } from "@timecoin/protocol/types/rules";
import { TIERS, type Tier } from "@timecoin/protocol/types/tiers";
import {
  type AssembleOptions,
  addAssemble,
  PUBLIC_FILE_MODE,
  readPartyEntry,
  writeFounding,
} from "@timecoin/runtime/founding-commands";
import { writeNewFile } from "@timecoin/runtime/local-files";
import { wholeNumber } from "@timecoin/runtime/whole-number";
import { CLOSED_ADMISSION } from "@timecoin/sdk/validators/rules";
import { provenValidator } from "@timecoin/sdk/validators/validator-key";
import { type Command, Option } from "commander";
import type { CliIo } from "../cli-io.ts";
import {
  allocationOf,
  checkMember,
  createGenesis,
  GenesisSource,
  readGenesisFile,
  readGenesisSource,
} from "../genesis-source.ts";
import { type IdentityOptions, identityOption, readStoredKey } from "../stored-key.ts";
import { collect, OWNER_IS_VALIDATOR_KEY, show, warn } from "./command-tools.ts";
import { addParty } from "./party-command.ts";
import { signerIn } from "./request-tools.ts";

interface MemberOptions extends IdentityOptions {
  readonly name: string;
  readonly chainId: string;
  readonly validatorKey: string;
  readonly nodeKey: string;
  readonly owner?: string;
  readonly tier?: Tier;
  readonly out?: string;
}

const isAddressOf = (publicKey: string, address: string): boolean =>
  (["mainnet", "testnet"] as const).some(
    (network) => addressOf(fromHex(publicKey, 32), network) === address,
  );

function addMember(genesis: Command, io: CliIo): void {
  genesis
    .command("member")
    .description("write a member's entry: its public keys, with proofs that it holds them")
    .requiredOption("--name <name>", "the member's name, a DNS label")
    .requiredOption("--chain-id <id>", "the chain that the proofs are for")
    .requiredOption("--validator-key <file>", "key file or key reference that will sign votes")
    .addOption(identityOption())
    .requiredOption("--node-key <file>", "key file of the peer links")
    .option(
      "--owner <address>",
      "lock a bond for it from the start; bond and rewards belong to this address. A Mainnet requires it",
    )
    .addOption(
      new Option("--tier <tier>", "with --owner: 1, 10 or 100 bonds, and rewards to match").choices(
        TIERS,
      ),
    )
    .option("--out <file>", "where to write; standard output if absent")
    .action(async (options: MemberOptions, command: Command) => {
      const [owner, tier] = [options.owner?.trim(), options.tier];
      if (tier !== undefined && owner === undefined)
        throw new CodedError("CLI_USAGE", "--tier needs --owner: the address that owns the bond");
      const entry = await provenValidator(options.chainId, options.name, {
        validator: readStoredKey(options.validatorKey).open(options),
        node: signerIn(options.nodeKey),
      });
      if (owner === undefined || isAddressOf(entry.publicKey, owner))
        warn(io, command, OWNER_IS_VALIDATOR_KEY);
      const text = `${JSON.stringify({ ...entry, owner, tier }, null, 2)}\n`;
      if (options.out === undefined) return io.out(text);
      writeNewFile(options.out, text, PUBLIC_FILE_MODE);
      return show(io, command, { file: options.out, name: entry.name });
    });
}

interface CreateOptions {
  readonly from?: string;
  readonly chainId?: string;
  readonly profile: string;
  readonly member: readonly string[];
  readonly allocation: readonly string[];
  readonly state?: string;
  readonly rulesVersion?: number;
  readonly admissionKey?: string;
  readonly out: string;
}

function sourceOf(options: CreateOptions): GenesisSource {
  if (options.from !== undefined) return readGenesisSource(options.from);
  const parsed = GenesisSource.safeParse({
    chainId: options.chainId,
    profile: options.profile,
    members: options.member,
    allocations: options.allocation.map(allocationOf),
  });
  if (parsed.success) return parsed.data;
  throw new CodedError("CLI_USAGE", faultsOf(parsed.error));
}

function addCreate(genesis: Command, io: CliIo): void {
  genesis
    .command("create")
    .description("write genesis.json from members and allocations; a fresh nonce each time")
    .addOption(
      new Option(
        "--from <file>",
        "YAML with chainId, profile, parameters, members and allocations",
      ).conflicts(["chainId", "profile", "member", "allocation"]),
    )
    .option("--chain-id <id>", "name of the chain")
    .option("--profile <profile>", "Mainnet, Testnet or Devnet", "Testnet")
    .option("--member <file>", "a member's entry (repeatable)", collect, [])
    .option("--allocation <address=amount>", "initial coins, in TIME (repeatable)", collect, [])
    .option(
      "--state <directory>",
      "inherit the coins and rules that `timed state create` has written",
    )
    .option(
      "--rules-version <version>",
      "the first version of the rules; by default the newest, or that of --state",
      wholeNumber(1, NEWEST_RULES),
    )
    .option(
      "--admission-key <hex>",
      "who admits new validators: vote (a quorum of the validators), a public key, or anyone. The default is vote, and anyone on a Devnet",
    )
    .requiredOption("--out <file>", "where to write")
    .action((options: CreateOptions, command: Command) => {
      const source = sourceOf(options);
      const { rulesVersion, admissionKey } = options;
      const parameters = {
        ...source.parameters,
        ...(rulesVersion !== undefined && { rulesVersion }),
        ...(admissionKey !== undefined && { admissionKey }),
      };
      const text = createGenesis(
        { ...source, parameters, state: options.state ?? source.state },
        {
          nonce: io.randomBytes(32),
          timeMs: io.nowMs(),
        },
      );
      writeNewFile(options.out, text, PUBLIC_FILE_MODE);
      const genesisHash = toHex(genesisHashOf(orThrow(parseGenesis(text))));
      show(io, command, { file: options.out, genesisHash });
    });
}

/** What a person wants to know of a genesis. */
const summaryOf = (genesis: Genesis) => ({
  chainId: genesis.chainId,
  profile: genesis.profile,
  genesisHash: toHex(genesisHashOf(genesis)),
  time: new Date(genesis.timeMs).toISOString(),
  parameters: {
    ...genesis.parameters,
    minFee: genesis.parameters.minFee.toString(),
    dust: genesis.parameters.dust.toString(),
    validatorBond: genesis.parameters.validatorBond.toString(),
    slotReward: genesis.parameters.slotReward.toString(),
    admissionKey:
      genesis.parameters.admissionKey === undefined ? null : toHex(genesis.parameters.admissionKey),
  },
  ...(admitsByVote(genesis.parameters) && { admitsByVote: true }),
  ...(genesis.parameters.rulesVersion === 0 && { note: CLOSED_ADMISSION }),
  supply: formatTime(firstSupplyOf(genesis)),
  ...(genesis.state && {
    state: { ...stateFileOf(genesis.state), chunks: genesis.state.chunks.length },
  }),
  validators: genesis.validators.map(({ name, publicKey, nodeKey, owner, tier = "Bronze" }) => ({
    name,
    publicKey: toHex(publicKey),
    nodeId: nodeIdOf(nodeKey),
    tier,
    bondOf: owner === undefined ? null : encodeAddress(owner, addressNetworkOf(genesis.profile)),
  })),
  allocations: genesis.allocations.map(({ address, amount }) => ({
    address: encodeAddress(address, addressNetworkOf(genesis.profile)),
    amount: formatTime(amount),
  })),
});

export function addGenesisCommands(program: Command, io: CliIo): void {
  const genesis = program.command("genesis").description("create and inspect genesis.json");
  addMember(genesis, io);
  addCreate(genesis, io);
  addParty(genesis, io);
  addAssemble(genesis).action(
    (files: readonly string[], options: AssembleOptions, command: Command) => {
      const { value, lines } = writeFounding(files.map(readPartyEntry), options, io.nowMs());
      show(io, command, value, `${lines.join("\n")}\n`);
    },
  );
  genesis
    .command("inspect <file>")
    .description("check a genesis.json in full and show its contents")
    .option(
      "--member <file>",
      "fail unless it has this entry's keys, owner and tier (repeatable)",
      collect,
      [],
    )
    .action((file: string, { member }: { member: readonly string[] }, command: Command) => {
      const read = readGenesisFile(file, io);
      for (const path of member) checkMember(read, path);
      show(io, command, summaryOf(read));
    });
  genesis
    .command("hash <file>")
    .description("the genesis hash: the network's identity")
    .action((file: string, _options: unknown, command: Command) => {
      show(io, command, toHex(genesisHashOf(readGenesisFile(file, io))));
    });
}
