import { Command } from "commander";
import { expect, it } from "vitest";
import { networkArguments } from "./chaos/replay.ts";
import { networkOptions, readNetworkOptions } from "./network-options.ts";
import { checkNewGenesis, checkSettings } from "./network-setup.ts";

function networkOf(line: string) {
  const command = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  for (const option of networkOptions(100)) command.addOption(option);
  return readNetworkOptions(command.parse(line.split(" "), { from: "user" }));
}

it("gives every node the settings, the short forms and the address", () => {
  const line = "--set mempool.maxTxs=100 --block-budget 2s --cors-origin * --host 0.0.0.0";
  expect(checkSettings(networkOf(line)).variables).toEqual({
    TIMECOIN_MEMPOOL_MAX_TXS: "100",
    TIMECOIN_CONSENSUS_BLOCK_BUDGET_MS: "2000",
    TIMECOIN_RPC_CORS_ORIGINS: "*",
    TIMECOIN_RPC_HOST: "0.0.0.0",
    TIMECOIN_OPS_HOST: "0.0.0.0",
  });
});

it("reads the parameters of a genesis, which replace the defaults", () => {
  const line =
    "--block-interval 3s --parameter minBlockMs=0.2s --parameter validatorBond=9007199254740993 --parameter faultInjection=True";
  expect(checkNewGenesis(networkOf(line), { minBlockMs: 50, dust: 1 }).parameters).toEqual({
    emptyBlockIntervalMs: 3_000,
    minBlockMs: 200,
    validatorBond: "9007199254740993",
    faultInjection: true,
    dust: 1,
  });
});

it.each([
  ["--set mempool.maxTxs", "expected NAME=VALUE"],
  ["--set mempool.maxTx=5", "did you mean mempool.maxTxs?"],
  ["--set mempool.maxTxs=many", /^mempool\.maxTxs: /],
  ["--set rpc.port=80", "the devnet sets rpc.port itself"],
  ["--set dataDir=/tmp", "the devnet sets dataDir itself"],
  ["--parameter minFe=5", "minFe"],
  ["--parameter minFee=0.5", "parameters.minFee: must be whole satoshi"],
  ["--parameter minBlockMs=5s", "is below minBlockMs"],
  ["--host example.com", "expected an IPv4 address"],
])("refuses %s", (line, reason) => {
  expect(() => [checkSettings(networkOf(line)), checkNewGenesis(networkOf(line))]).toThrow(reason);
});

it("repeats a run with all that changes its result, and without a path of this machine", () => {
  const line = "-n 7 --base-port 9000 --cors-origin * --parameter minFee=5 --state /srv/state";
  expect(networkArguments(networkOf(line))).toBe(
    "--validators 7 --set 'rpc.corsOrigins=*' --parameter minFee=5 --state PATH/TO/STATE",
  );
});
