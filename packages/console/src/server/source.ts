// Where a console gets its networks from: a devnet or a cluster. A source only reads. Its methods throw errors with a
// code, a message and an action, and CONSOLE_NOT_FOUND for an unknown network.

import type { Duplex } from "node:stream";
import type { Timeline } from "@timecoin/chaos/verdict/report";
import type { Experiment, NetworkFacts, NetworkSummary } from "../api.ts";

export type MemberPort = "rpc" | "ops";

/** What only Kubernetes has. */
export interface ClusterSource {
  networks(): Promise<readonly NetworkSummary[]>;
  /** The newest first. */
  experiments(id: string): Promise<readonly Experiment[]>;
  timeline(id: string, experiment: string): Promise<Timeline>;
}

export interface ConsoleSource {
  /** Names what is shown, such as a context and a namespace. */
  readonly title: string;
  /** The id of a devnet's only network, or the rest of a cluster. */
  readonly scope: string | ClusterSource;
  network(id: string): Promise<NetworkFacts>;
  /** The text of genesis.json, from a place other than a node. */
  genesis(id: string): Promise<string>;
  /** A socket to a member of `network(id)`, or a stream that an http.Agent can use like one. */
  dial(id: string, member: string, port: MemberPort): Promise<Duplex>;
}
