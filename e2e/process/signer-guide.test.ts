// Runs the commands of docs/guides/standalone/signer.md and vault.md. One of the four validators never
// starts, so each block needs the votes of the one that moves to a signer, back, and into Vault.

import { cpSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { rpcUrlOf } from "@timecoin/node/devnet/devnet-plan";
import { expect, it, onTestFinished } from "vitest";
import { blocksOf, installPrograms } from "../../tools/network/guides.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { waitFor } from "../../tools/programs/wait-for.ts";
import { DaemonProcess } from "../harness/processes/daemon-process.ts";
import { freePort } from "../harness/processes/free-port.ts";
import { type LocalNode, topHeight, withNetwork } from "../harness/processes/local-network.ts";
import { ensureVault, LocalVault } from "../harness/processes/vault.ts";

const WAIT_MS = 120_000;
const [makeKeys = "", withFile = "", refer = ""] = blocksOf(
  "signer",
  "Move a validator to a signer",
  3,
);
const [withVault = "", create = "", rotate = ""] = blocksOf(
  "guides/standalone/signer.md",
  "Rotate to a key in Vault",
  3,
);

/** The reader's shell, which keeps its variables, and the signer that it starts. */
class Shell extends DaemonProcess {
  readonly #options: { cwd: string; env: Record<string, string>; timeoutMs: number };

  constructor(cwd: string, env: Record<string, string>) {
    super(join(cwd, "signer.log"));
    installPrograms(cwd);
    writeFileSync(join(cwd, "ids"), "");
    this.#options = {
      cwd,
      env: { PATH: `${cwd}:${process.env["PATH"]}`, ...env },
      timeoutMs: WAIT_MS,
    };
  }

  async type(commands: string): Promise<void> {
    await run(
      "bash",
      ["-euc", `. ./ids\n${commands}\ndeclare -p NODE_ID ADMIN_ID SIGNER > ids`],
      this.#options,
    );
  }

  async restartSigner(command: string): Promise<void> {
    await this.end("SIGKILL");
    this.run(
      "bash",
      ["-c", `cd '${this.#options.cwd}' && . ./ids && exec ${command}`],
      this.#options.env,
    );
    const status = 'time-cli signer status --signer "$SIGNER" --signer-identity admin-key.json';
    await waitFor("the signer responds", WAIT_MS, async () => ({ done: await this.type(status) }));
  }
}

const reportsUnreachable = (node: LocalNode) =>
  waitFor("the node reports its signer", WAIT_MS, async () => {
    const why = (await node.answer()).self.notSigning ?? "";
    return why.includes("SIGNER_UNREACHABLE") ? { done: why } : { waiting: why };
  });

it("moves a validator that every block needs, through crashes of its node and its signer", () =>
  withNetwork({ validators: 4, emptyBlockIntervalMs: 300 }, async (network) => {
    const program = await ensureVault(new Progress());
    await using vault = await LocalVault.start(program);
    const root = await vault.request<{ auth: { client_token: string } }>("auth/token/create", {});
    const node = network.node(0);
    const folder = network.paths.nodeDirectory(node.plan.name);
    const shell = new Shell(folder, {
      HOST: "127.0.0.1",
      PORT: String(await freePort()),
      VAULT_ADDR: vault.url,
      VAULT_TOKEN: root.auth.client_token,
      AWS_EC2_METADATA_DISABLED: "true",
      VAULT_KEY: "val-0",
      TIME_RPC_URL: rpcUrlOf(node.plan),
    });
    onTestFinished(async () => void (await shell.end("SIGKILL")));
    const signs = async () => node.waitForSignature((await topHeight(network.nodes)) + 2, WAIT_MS);
    async function restartNode(validatorKeyFile: string, nextValidatorKeyFile?: string) {
      await node.end("SIGKILL");
      node.editConfig("keys", (keys) => ({ ...keys, validatorKeyFile, nextValidatorKeyFile }));
      node.start();
    }
    for (const index of [0, 1, 2]) network.node(index).start();
    await shell.type(makeKeys);
    await shell.restartSigner(withFile);
    await shell.type(refer);
    for (const keyFile of ["reference.json", "validator-key.json"]) {
      await signs();
      await restartNode(keyFile);
    }
    await signs();

    // The node starts without its signer, which has lost its state.
    expect(await shell.end("SIGTERM")).toMatchObject({ code: 0 });
    rmSync(join(folder, "signer-data"), { recursive: true });
    await restartNode("reference.json");
    await reportsUnreachable(node);
    await waitFor("time-cli reports it too", WAIT_MS, async () => ({
      done: await shell.type("time-cli status | grep SIGNER_UNREACHABLE"),
    }));
    symlinkSync(program, join(folder, "vault"));
    await vault.request("sys/mounts/transit", undefined, "DELETE");
    await shell.type(blocksOf("vault", "Prepare Vault", 2).join(""));
    await shell.restartSigner(withVault);
    await signs();

    // The signer gets a request, and its node is gone before the response.
    await shell.type(create);
    shell.signal("SIGSTOP");
    await reportsUnreachable(node);
    expect(await node.metrics()).not.toMatch(/double_sign_refused_total\S* [1-9]/);
    await restartNode("reference.json", "vault-reference.json");
    shell.signal("SIGCONT");
    await signs();

    const { nextPublicKey } = (await node.answer()).self;
    cpSync(network.paths.accountKey("account-1"), join(folder, "payer.json"));
    await shell.type(rotate);
    await signs();
    await restartNode("vault-reference.json");
    await shell.restartSigner(withVault.replace("--key validator-key.json", ""));
    await signs();
    expect(await node.answer()).toMatchObject({
      self: { publicKey: nextPublicKey, signState: "kept" },
      validators: { ejected: [] },
    });
    expect(node.log()).not.toMatch(/signature refused|SIGN_STATE/);
  }));
