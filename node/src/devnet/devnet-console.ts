// The console of a devnet, in the devnet's own process.

import { once } from "node:events";
import { connect } from "node:net";
import type { NetworkFacts } from "@timecoin/console/api";
import type { ConsoleSource } from "@timecoin/console/server/source";
import { type RunningConsole, startConsole } from "@timecoin/console/server/start-console";
import { toHex } from "@timecoin/protocol/codec/hex";
import { nodeIdOf } from "@timecoin/protocol/crypto/pure-keys";
import { parseGenesis } from "@timecoin/protocol/genesis";
import { CodedError, invariant, orThrow } from "@timecoin/protocol/types/errors";
import { readText } from "@timecoin/runtime/local-files";
import { clientHostOf, type DevnetPlan, devnetPaths } from "./devnet-plan.ts";

const [NAMESPACE, NAME] = ["local", "devnet"];
const ID = `${NAMESPACE}/${NAME}`;

function factsOf({ chainId, nodes }: DevnetPlan, genesisText: string): NetworkFacts {
  // The nodes have verified the proofs.
  const { profile, validators } = orThrow(parseGenesis(genesisText, () => true));
  const members = nodes.map(({ name }) => {
    const keys = validators.find((validator) => validator.name === name);
    const known = keys && { publicKey: toHex(keys.publicKey), nodeId: nodeIdOf(keys.nodeKey) };
    return { name, role: "Validator" as const, ...known };
  });
  return { id: ID, name: NAME, namespace: NAMESPACE, chainId, profile, conditions: [], members };
}

/** @throws CodedError PORT_IN_USE */
export function startDevnetConsole(
  directory: string,
  plan: DevnetPlan,
  port: number,
): Promise<RunningConsole> {
  const genesisText = readText(devnetPaths(directory).genesis);
  const facts = factsOf(plan, genesisText);
  const only = <T>(id: string, value: T): Promise<T> =>
    id === ID
      ? Promise.resolve(value)
      : Promise.reject(new CodedError("CONSOLE_NOT_FOUND", `this devnet is not ${id}`));
  const source: ConsoleSource = {
    title: directory,
    scope: ID,
    network: (id) => only(id, facts),
    genesis: (id) => only(id, genesisText),
    async dial(_id, member, which) {
      const node = plan.nodes.find(({ name }) => name === member);
      invariant(node !== undefined, "only members are dialled");
      const socket = connect({
        host: clientHostOf(node),
        port: which === "rpc" ? node.rpcPort : node.opsPort,
        noDelay: true,
      });
      await once(socket, "connect");
      return socket;
    },
  };
  return startConsole(source, port);
}
