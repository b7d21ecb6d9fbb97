// The commands of rules version 3, against a node in memory whose members are those of the real ledger.
// e2e/process/validators-guide.test.ts runs them on a real chain.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fromHex, toHex } from "@timecoin/protocol/codec/hex";
import { addressOf } from "@timecoin/protocol/crypto/address";
import { formatSeed } from "@timecoin/protocol/crypto/key-file";
import { generateKeyPair, nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { type Genesis, genesisHashOf } from "@timecoin/protocol/genesis";
import { requestIn } from "@timecoin/protocol/ledger/member-proofs";
import { VALIDATORS } from "@timecoin/protocol/test/ledger-fixtures";
import { founder, Ledger, signature } from "@timecoin/protocol/test/unsigned-ledger";
import type { Transaction } from "@timecoin/protocol/types/chain";
import { fail, orThrow } from "@timecoin/protocol/types/errors";
import { ADMISSION_BY_VOTE } from "@timecoin/protocol/types/member-votes";
import { keysOfPhrase } from "@timecoin/sdk/keys/phrase";
import { formatWallet, newSeal } from "@timecoin/sdk/keys/wallet-file";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { NODE, RICH, VALIDATOR } from "../../test/fake-node.ts";
import { LedgerNode } from "../../test/ledger-node.ts";
import { type MemoryCli, runInMemory } from "../../test/memory-cli.ts";
import { type NodeWalletOptions, nodeWallet } from "../daemon/node-wallet.ts";

const keyOf = (byte: number) => generateKeyPair(new Uint8Array(32).fill(byte));
const [OWNER, THIEF] = [keyOf(7), keyOf(8)];
const FILES = { rich: RICH, validator: VALIDATOR, node: NODE, owner: OWNER, thief: THIEF };
const BY_VOTE = fromHex(ADMISSION_BY_VOTE, 32);
const CANDIDATE = `${toHex(VALIDATOR.publicKey)} ${toHex(NODE.publicKey)}`;
const CANDIDATE_ID = nodeIdOf(NODE.publicKey);
const OWN = "--key @rich --validator-key @validator";
const REGISTER = `validator register --node-key @node ${OWN}`;

const addressIn = ({ publicKey }: { publicKey: Uint8Array }) => addressOf(publicKey, "testnet");
const nodeKeyOf = (i: number) => VALIDATORS[i]?.nodeKey ?? new Uint8Array();
const idOf = (i: number) => nodeIdOf(nodeKeyOf(i));
const as = (i: number) => `--key @rich --validator-key @founder-${i}`;

let node: LedgerNode;
let ledger: Ledger;
let directory: string;

const path = (name: string): string => join(directory, name);
const write = (name: string, text: string) => writeFileSync(path(name), text, { mode: 0o600 });
const requestOf = ({ body }: Transaction) => orThrow(requestIn(body.payload));

function block(): void {
  ledger.next([...node.pending.values()].map(requestOf));
  node.settle();
}

/** Four founders that sign. The node is that of the candidate. */
function start(more: Partial<Genesis["parameters"]> = {}, silent?: number): void {
  const defaults = { rulesVersion: 3, admissionKey: BY_VOTE, minValidators: 3 };
  const parameters = { ...defaults, setChangesPerEpoch: 9, validatorBond: 1_000_000n, ...more };
  [node, ledger] = [new LedgerNode(), new Ledger(parameters)];
  if (silent !== undefined) ledger.silent = founder(silent);
  const [{ submit }, fake] = [node, { ...node.api }];
  const all = { ...node.genesis.parameters, feePermille: 0, ...parameters };
  const genesis = { ...node.genesis, parameters: all };
  Object.assign(node.api, {
    genesis,
    genesisHash: genesisHashOf(genesis),
    head: () => ({ ...fake.head(), validatorState: ledger.state }),
  });
  node.submit = (transaction) => {
    const refusal = ledger.refusal(requestOf(transaction));
    return refusal === undefined ? submit(transaction) : fail("TX_MEMBERSHIP", refusal);
  };
  node.reward(RICH, 10n ** 10n);
  for (let i = 0; i < 2; i++) block();
}

beforeEach(() => {
  const made = mkdtempSync(join(tmpdir(), "timecoin-votes-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  directory = made;
  for (const [name, { seed }] of Object.entries(FILES)) write(name, formatSeed(seed));
  for (const { seed, publicKey } of [200, 201, 202, 203].map(keyOf)) {
    const i = VALIDATORS.findIndex((one) => toHex(one.publicKey) === toHex(publicKey));
    write(`founder-${i}`, formatSeed(seed));
  }
  start();
});

/** @name is a file in the test's directory. */
function run(line: string, more: Partial<MemoryCli> = {}) {
  const args = line.split(" ").map((word) => (word.startsWith("@") ? path(word.slice(1)) : word));
  return runInMemory(args, { node, onWait: block, io: { nowMs: () => 1 }, ...more });
}

/** Standard error, and then standard output. */
async function done(line: string, more?: Partial<MemoryCli>): Promise<string> {
  const { code, out, err } = await run(line, more);
  expect(code, err).toBe(0);
  return err + out;
}

const json = async (line: string) => JSON.parse((await run(`--json ${line}`)).out);

/** The exit code and standard error of a command that pays nothing. */
async function failure(line: string, more?: Partial<MemoryCli>): Promise<string> {
  const coins = [...node.utxos];
  const { code, err } = await run(line, more);
  expect([node.pending.size, node.utxos]).toEqual([0, coins]);
  return `${code} ${err}`;
}

async function approveCandidate(...voters: number[]): Promise<void> {
  for (const i of voters) await done(`validator approve ${CANDIDATE} ${as(i)}`);
}

async function joinFor(owner: { publicKey: Uint8Array }): Promise<void> {
  await approveCandidate(0, 1, 2);
  await done(`${REGISTER} --owner ${addressIn(owner)}`);
  await done(`validator ready ${OWN}`);
  for (let i = 0; i < 3; i++) block();
}

describe("admission by vote", () => {
  it("warns if another vote has the two keys in the other order", async () => {
    expect(await done(`validator approve @node @validator ${as(0)}`)).not.toContain("other order");
    expect(await done(`validator approve @validator @node ${as(1)}`)).toContain("other order");
  });

  it("names the missing approvals and their command, until a quorum approves", async () => {
    const command = `must run: time-cli validator approve ${CANDIDATE} --key`;
    expect(await failure(REGISTER)).toMatch(/^5 error VALIDATOR_UNAPPROVED.* 0 of the 3 .*3 more/);
    const first = await done(`validator approve @validator @node ${as(0)}`);
    expect(first).toContain(`this approves the admission of node ${CANDIDATE_ID}`);
    expect(first).toContain("afterwards the quorum is 4 of 5");
    expect(first).toContain("it has 1 of the 3 approvals");
    await approveCandidate(1);
    expect(await failure(REGISTER)).toContain(`1 more validator ${command}`);
    expect(await done(`validator approve ${CANDIDATE} ${as(2)}`)).toContain("can register");
    await done(REGISTER);

    const revoked = await done(`validator approve ${CANDIDATE} --revoke ${as(2)}`);
    expect(revoked).toMatch(/^this revokes.*it has 2 of the 3/s);
    expect(await failure(`validator ready ${OWN}`)).toContain(`1 more validator ${command}`);
    await approveCandidate(3);
    await done(`validator ready ${OWN}`);
    expect(await done("validator status")).toMatch(
      new RegExp(`is admitted by vote.*joining.*node ${CANDIDATE_ID}`, "s"),
    );
    expect(await done("validator candidates")).toBe("no open admission or removal\n");
    expect(await failure(REGISTER)).toContain("is or was a validator's");
  });

  it("lists whose approval is missing, and the owners' shares afterwards", async () => {
    await approveCandidate(0, 1);
    const [open] = (await json("validator candidates")).proposals;
    expect(open).toMatchObject({
      kind: "admit",
      missing: 1,
      missingFrom: [{ nodeId: idOf(2) }, { nodeId: idOf(3) }],
    });
    expect(open.shares).toContainEqual({ owner: null, validators: 1, percent: 20 });
    await approveCandidate(2);
    const owner = addressIn({ publicKey: founder(1) });
    await done(`${REGISTER} --owner ${owner}`);
    const text = await done("validator candidates");
    expect(text).toContain(`not approved by node ${idOf(3)}`);
    expect(text).toContain(`have:\n    ${owner}: 2 (40 %), which can block every vote\n`);
    expect(await done("governance status")).toContain("open votes on members: 1");
  });

  it("refuses a vote that cannot count", async () => {
    await approveCandidate(0);
    for (const [line, expected] of [
      [`${CANDIDATE} ${as(0)}`, /^5 .*VOTE_REFUSED.*approved this change already\n/s],
      [`${CANDIDATE} --revoke ${as(1)}`, /^5 .*VOTE_REFUSED.*does not approve/s],
      [`${CANDIDATE} ${OWN}`, /^5 .*VOTE_REFUSED.*not that of a current validator/s],
      [`@node @node ${as(1)}`, /^2 .*two different, valid public keys/],
      [`${"ff".repeat(32)} @node ${as(1)}`, /^2 .*two different, valid public keys/],
      [`@validator ${CANDIDATE_ID} ${as(1)}`, /^2 .*its node's key: expected 64 hex digits/],
    ] as const)
      expect(await failure(`validator approve ${line}`)).toMatch(expected);
    start({ admissionKey: OWNER.publicKey });
    expect(await failure(`validator approve ${CANDIDATE} ${as(0)}`)).toContain("not admit by vote");
  });

  it("works through the node's wallet", async () => {
    const keys = { validatorKeyFile: path("validator"), nodeKeyFile: path("node") };
    const config = { admin: { walletKeyFile: path("rich") }, keys } as NodeWalletOptions["config"];
    const wallet = nodeWallet({ config, api: node.api, log: { info: () => undefined } });
    const refusal = { code: "VALIDATOR_UNAPPROVED", message: expect.stringContaining(CANDIDATE) };
    for (const request of [{ kind: "register", tier: "Bronze" }, { kind: "ready" }] as const) {
      await (request.kind === "ready"
        ? done(`validator approve ${CANDIDATE} --revoke ${as(2)}`)
        : approveCandidate(0, 1));
      await expect(wallet.request(request)).rejects.toMatchObject(refusal);
      await approveCandidate(2);
      expect(await wallet.request(request)).toMatchObject({ status: "sent" });
      block();
      expect(await wallet.request(request)).toMatchObject({ status: "done" });
    }
  });
});

describe("adopting admission by vote", () => {
  const ADOPT = "governance propose --admission-key Vote";

  it("takes one vote, which must name version 3", async () => {
    start({ rulesVersion: 2, admissionKey: OWNER.publicKey });
    for (const line of ["candidates", `vote-out ${idOf(1)} ${as(0)}`, "withdraw @node --key @rich"])
      expect(await failure(`validator ${line}`)).toMatch(/^5 .*needs rules version 3.*version 2/);
    expect(await failure(`${ADOPT} --force ${as(0)}`)).toMatch(/^2 .*with --rules-version 3/);
    const change = { version: 2, activationHeight: 0, parameters: {}, admissionKey: BY_VOTE };
    ledger.next([{ kind: "approve", publicKey: founder(3), change, signature }]);
    node.settle();
    const [{ id }] = (await json("governance status")).proposals;
    expect(await failure(`governance approve ${id} ${as(0)}`)).toContain("no validator join");

    let printed = "";
    for (const i of [0, 1, 2]) printed += await done(`${ADOPT} --rules-version 3 ${as(i)}`);
    expect(printed).toContain("rules version 3, admission by vote, as soon as");
    block();
    const [, txid] = /txid: +(\w+)/.exec(printed) ?? [];
    for (const line of ["governance status", "validator status", `get-transaction ${txid}`]) {
      const text = await done(line);
      expect(text).toContain("by vote");
      expect(text).not.toContain(` ${ADMISSION_BY_VOTE}`);
    }
  });

  it("warns before a vote that ends it", async () => {
    const propose = `governance propose --preview ${as(0)}`;
    expect(await done(`${propose} --admission-key none`)).toContain("no longer admits by vote");
    expect(await done(`${propose} --set minValidators=2`)).not.toContain("warning");
  });

  it("is a choice of a new genesis, as is version 2", async () => {
    const keys = "--validator-key @validator --node-key @node";
    await done(`genesis member --name v --chain-id c ${keys} --out @member`);
    const create = "genesis create --chain-id c --member @member";
    write(
      "yaml",
      "chainId: c\nprofile: Devnet\nmembers: [member]\nparameters: {admissionKey: vote}",
    );
    await done("genesis create --from @yaml --out @a");
    await done(`${create} --admission-key vote --out @b`);
    for (const file of ["@a", "@b"]) {
      expect(await json(`genesis inspect ${file}`)).toMatchObject({ admitsByVote: true });
      expect(await done(`genesis inspect ${file}`)).toMatch(/admissionKey: +by vote\n/);
    }
    expect(
      await failure(`validator admit ${CANDIDATE} --admission-key @owner --genesis @a`),
    ).toContain("runs time-cli validator approve");
    expect(await failure("genesis create --from @yaml --rules-version 2 --out @c")).toContain(
      "admission by vote needs rulesVersion 3",
    );
    await done(`${create} --rules-version 2 --admission-key anyone --out @c`);
    expect(JSON.parse(readFileSync(path("c"), "utf8"))).toMatchObject({
      type: "timecoin/genesis/2",
      parameters: { rulesVersion: 2 },
    });
  });
});

describe("vote-out", () => {
  it("takes a node id, a node key or a validator key, and removes the validator", async () => {
    const first = await run(`--json validator vote-out ${idOf(3).toUpperCase()} ${as(0)}`);
    expect(JSON.parse(first.err.split("\n")[0] ?? "").memberChange).toMatchObject({
      act: "approve",
      kind: "remove",
      nodeId: idOf(3),
      shares: [{ percent: 33 }, { percent: 33 }, { percent: 33 }],
    });
    const byNodeKey = `validator vote-out ${toHex(nodeKeyOf(3))}`;
    expect(await done(`${byNodeKey} ${as(1)}`)).toContain("it has 2 of the 3");
    expect(await done(`${byNodeKey} --revoke ${as(1)}`)).toContain("it has 1 of the 3");
    await done(`${byNodeKey} ${as(1)}`);
    expect(await done(`validator vote-out @founder-3 ${as(2)}`)).toMatch(
      /^warning: .*name the validator by its node id.*the next block removes/s,
    );
    block();
    expect(await done("validator status --validator-key @founder-3")).toContain("leaving");
    expect(await failure(`validator vote-out @thief ${as(0)}`)).toMatch(/^6 .*VALIDATOR_UNKNOWN/);
    expect(await failure(`validator vote-out val-3 ${as(0)}`)).toMatch(/^2 .*node id of 40 hex/);
  });

  it("signs no other node key than that of the named node", async () => {
    const real = await json("get-validators");
    const members = [{ ...real.members[1], nodeId: idOf(3) }];
    const intercept = (method: string) =>
      method === "getvalidators" ? { ...real, members } : undefined;
    expect(await failure(`validator vote-out ${idOf(3)} ${as(0)}`, { intercept })).toMatch(/^6 /);
  });

  it("needs no flag under rules version 4, whose ledger makes the removal wait", async () => {
    start({ rulesVersion: 4, minValidators: 4 }, 2);
    for (const i of [0, 1, 2]) await done(`validator vote-out ${idOf(3)} ${as(i)}`);
    for (const i of [0, 1, 2]) await done(`governance propose --set minValidators=3 ${as(i)}`);
    for (let i = 0; i < 3; i++) block();
    expect(await done("validator candidates")).toContain("but it waits: the 3 validators that");
  });

  it("needs --force if too few signing validators would stay", async () => {
    start({}, 2);
    for (const line of [`vote-out ${idOf(3)} ${as(0)}`, `withdraw ${idOf(3)} --key @founder-3`])
      expect(await failure(`validator ${line}`)).toMatch(/^5 error VALIDATOR_NEEDED/);
    await done(`validator vote-out ${idOf(2)} ${as(0)}`);
    await done(`validator vote-out ${idOf(3)} --force ${as(0)}`);
    await done(`validator vote-out ${idOf(3)} --revoke ${as(0)}`);
  });

  it("counts a removal that waits for the next epoch as gone", async () => {
    start({ setChangesPerEpoch: 1 }, 2);
    await joinFor(OWNER);
    const voteOut = `validator vote-out ${idOf(3)} --allow-delay --preview ${as(0)}`;
    await done(voteOut);
    const ofCandidate = `validator vote-out ${CANDIDATE_ID}`;
    expect(await failure(`${ofCandidate} ${as(0)}`)).toMatch(/^5 .*in the next epoch/s);
    for (const i of [0, 1, 2, 3]) await done(`${ofCandidate} --allow-delay ${as(i)}`);
    expect(await done("validator candidates")).toContain("but it waits: the set has changed");
    expect(await failure(voteOut)).toContain("VALIDATOR_NEEDED");
  });

  it("needs --allow-delay if minValidators delays the removal", async () => {
    start({ minValidators: 4 });
    const voteOut = `validator vote-out ${idOf(3)} ${as(0)}`;
    expect(await failure(voteOut)).toMatch(/^5 .*keeps at least 4.*--allow-delay/s);
    await done(`${voteOut} --allow-delay`);
    await done(`${voteOut} --revoke`);
    expect(await failure(`validator withdraw ${idOf(3)} --key @founder-3`)).toMatch(
      /^5 .*--set minValidators=3/s,
    );
  });

  it("lets no waiting removal halt the chain through a lower minValidators, unless forced", async () => {
    start({ minValidators: 4 }, 2);
    expect(await failure(`validator vote-out ${idOf(3)} ${as(0)}`)).toContain("VALIDATOR_NEEDED");
    for (const i of [0, 1, 2]) await done(`validator vote-out ${idOf(3)} --force ${as(i)}`);
    const lower = `governance propose --set minValidators=3 ${as(0)}`;
    expect(await failure(lower)).toMatch(/approves the removal of node.*VALIDATOR_NEEDED/s);
    await done(`governance propose --set dust=0.00001 ${as(0)}`);
    await done(`${lower} --force`);
  });
});

describe("withdraw", () => {
  const steal = () => done(`validator rotate --new-key @thief --skip-node-check ${OWN}`);
  const LEAVES = /as the owner, you request the removal.*has no vote from height/s;

  it("finds a stolen validator by its old key, and needs only the owner's key", async () => {
    await joinFor(OWNER);
    await steal();
    const withdraw = "validator withdraw @validator --key @rich";
    expect(await failure(withdraw)).toMatch(`(validator key ${toHex(THIEF.publicKey)}, owner`);
    expect(await failure(`${withdraw} --owner-key @thief`)).toMatch(/^5 .*KEY_NOT_OWNER/s);
    expect(await done(`${withdraw} --owner-key @owner`)).toMatch(LEAVES);
  });

  it("lists the owner's validators once the chain has forgotten the old key", async () => {
    start({ maxEvidenceAgeBlocks: 3, maxEvidenceAgeMs: 1 });
    await joinFor(RICH);
    await steal();
    for (let i = 0; i < 12; i++) {
      ledger.next([], 86_400_000);
      node.settle();
    }
    expect(await failure("validator withdraw @validator --key @rich")).toMatch(
      new RegExp(`^6 .*name one by its node id:\n  node ${CANDIDATE_ID}`),
    );
    expect(await done(`validator withdraw ${CANDIDATE_ID} --key @rich`)).toMatch(LEAVES);
  });

  it("signs with any address of a wallet, which it unlocks once", async () => {
    const phrase = "legal winner thank year wave sausage worth useful legal winner thank yellow";
    const keyAt = keysOfPhrase(phrase);
    write(
      "wallet",
      formatWallet({ phrase, keys: [keyAt(0), keyAt(1)] }, newSeal("open sesame", 10)),
    );
    node.reward(keyAt(0), 10n ** 9n);
    await joinFor(keyAt(1));
    const askHidden = vi.fn<() => Promise<string>>().mockResolvedValue("open sesame");
    const [withdraw, more] = ["validator withdraw @node --key", { io: { askHidden } }];
    expect(await failure(`${withdraw} @rich --owner-key @wallet`)).toContain("give it as --key");
    await done(`${withdraw} @wallet --preview`, more);
    expect(askHidden).not.toHaveBeenCalled();
    expect(await done(`${withdraw} @wallet`, more)).toMatch(LEAVES);
    expect(askHidden).toHaveBeenCalledOnce();
  });
});
