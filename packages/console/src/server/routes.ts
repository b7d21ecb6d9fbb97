// Every response of the console, by its path after the token.

import type { IncomingMessage } from "node:http";
import { extname } from "node:path";
import { timelineOf } from "@timecoin/chaos/verdict/drawing/chart";
import { markup } from "@timecoin/chaos/verdict/markup";
import { CodedError } from "@timecoin/protocol/types/errors";
import { IMAGE_POLICY } from "./guards.ts";
import { NetworkWatch } from "./network-watch.ts";
import { relayCall } from "./relay.ts";
import { sharedReads } from "./shared-reads.ts";
import type { ClusterSource, ConsoleSource } from "./source.ts";

export interface Reply {
  readonly type: string;
  readonly text: string;
  readonly policy?: string;
}

/** As in Kubernetes. So a name is safe in a path, a selector and a command. */
const NAME = /^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/;
const FILE_TYPES: ReadonlyMap<string, string> = new Map([
  [".js", "text/javascript"],
  [".css", "text/css"],
  [".svg", "image/svg+xml"],
]);
/** Further networks replace the one that was opened first. */
const MAX_WATCHES = 16;

const json = (value: unknown): Reply => ({ type: "application/json", text: JSON.stringify(value) });
const notFound = (): CodedError =>
  new CodedError("CONSOLE_NOT_FOUND", "the console has no such path");

const builtPage = sharedReads(
  Infinity,
  async () => await (await import("../../build-page.ts")).buildPage(),
);

export class Routes {
  readonly #source: ConsoleSource;
  readonly #token: string;
  readonly #watches = new Map<string, NetworkWatch>();

  constructor(source: ConsoleSource, token: string) {
    this.#source = source;
    this.#token = token;
  }

  /** @throws CodedError CONSOLE_…, and what the source throws. */
  async respond(request: IncomingMessage, path: readonly string[]): Promise<Reply> {
    const [first, second = "", ...rest] = path;
    if (request.method === "POST")
      return { type: "application/json", text: await relayCall(this.rpcOf(path), request) };
    if (request.method !== "GET")
      throw new CodedError("CONSOLE_FORBIDDEN", "the console changes nothing");
    if (first === "files") return await fileNamed(second);
    if (first !== "api") return this.#page();
    if (second !== "networks") throw notFound();
    return rest.length === 0 ? json(await this.#cluster().networks()) : await this.#ofNetwork(rest);
  }

  /** The network of the path api/networks/NAMESPACE/NAME/rpc. */
  rpcOf(path: readonly string[]): NetworkWatch {
    const [api, networks, namespace, name, ...rest] = path;
    if (api !== "api" || networks !== "networks" || rest.join("/") !== "rpc") throw notFound();
    return this.#watchOf(idOf(namespace, name));
  }

  async #ofNetwork([namespace, name, ...rest]: readonly string[]): Promise<Reply> {
    const id = idOf(namespace, name);
    const [part = "", experiment = ""] = rest;
    if (rest.length === 0) return json(await this.#watchOf(id).view());
    if (rest.length === 1 && part === "outline") return json(await this.#watchOf(id).outline());
    if (rest.length === 1 && part === "links") return json(await this.#watchOf(id).links());
    if (rest.length === 1 && part === "genesis") return json(await this.#source.genesis(id));
    if (rest.length === 1 && part === "experiments")
      return json(await this.#cluster().experiments(id));
    if (rest.length !== 2 || part !== "timelines" || !NAME.test(experiment)) throw notFound();
    const { source } = timelineOf(await this.#cluster().timeline(id, experiment));
    return { type: "image/svg+xml", text: source, policy: IMAGE_POLICY };
  }

  #cluster(): ClusterSource {
    const { scope } = this.#source;
    if (typeof scope === "string") throw notFound();
    return scope;
  }

  #watchOf(id: string): NetworkWatch {
    const known = this.#watches.get(id);
    if (known !== undefined) return known;
    const [oldest] = this.#watches;
    if (oldest !== undefined && this.#watches.size === MAX_WATCHES) {
      oldest[1].close();
      this.#watches.delete(oldest[0]);
    }
    const watch = new NetworkWatch(this.#source, id);
    this.#watches.set(id, watch);
    return watch;
  }

  #page(): Reply {
    const { title, scope } = this.#source;
    const files = `/${this.#token}/files`;
    const { source } = markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>TimeCoin console</title>
<link rel="icon" href="${files}/icon.svg">
<link rel="stylesheet" href="${files}/style.css">
<script type="module" src="${files}/main.js"></script>
</head>
<body data-title="${title}" data-devnet="${typeof scope === "string" && scope}"><noscript>The console needs JavaScript.</noscript></body>
</html>
`;
    return { type: "text/html", text: source };
  }

  close(): void {
    for (const watch of this.#watches.values()) watch.close();
  }
}

function idOf(namespace = "", name = ""): string {
  if (NAME.test(namespace) && NAME.test(name)) return `${namespace}/${name}`;
  throw new CodedError("CONSOLE_NOT_FOUND", "no network can have such a name");
}

async function fileNamed(name: string): Promise<Reply> {
  const type = FILE_TYPES.get(extname(name));
  const text = type && (await builtPage("")).files[name];
  if (type === undefined || text === undefined) throw notFound();
  return { type, text };
}
