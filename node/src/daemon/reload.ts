// Reloads the configuration of a running node, on SIGHUP or through the admin API. The log level,
// the admin token and the contents of the peers file take effect at once; every other change is
// reported and waits for the next start. An invalid configuration is logged and changes nothing.
// The token is valid only while its file holds it, so replacing or deleting the file needs no reload.

import { fail, ok, orThrow, type Result } from "@timecoin/protocol/types/errors";
import { decodeText } from "@timecoin/protocol/types/user-text";
import { readPlainFile } from "@timecoin/runtime/bounded-read";
import type { NodeConfig } from "@timecoin/runtime/daemon/config";
import { valueAt } from "@timecoin/runtime/daemon/config-layer";
import { CONFIG_LEAVES } from "@timecoin/runtime/daemon/config-leaves";
import type { LevelControl } from "@timecoin/runtime/level-control";
import { unreadableSecret } from "@timecoin/runtime/local-files";
import type { NodeLog } from "../adapters/log.ts";
import type { Reloaded } from "../ops/admin-controls.ts";
import { BearerToken } from "../ops/bearer-token.ts";
import { warnOfOpenFile } from "./keys/own-keys.ts";
import type { PeersFile } from "./peers-file.ts";

const MAX_TOKEN_FILE_BYTES = 1024;
/**
 * Keys that apply at runtime. The token file is reread on every reload, even if its path is
 * unchanged.
 */
const LEVEL = "log.level";
const TOKEN = "admin.tokenFile";

export interface ReloadOptions {
  /** The configuration at startup. */
  readonly config: NodeConfig;
  readonly readConfig: () => Result<NodeConfig>;
  readonly log: NodeLog;
  readonly levels: LevelControl;
  readonly peersFile?: Pick<PeersFile, "readNow"> | undefined;
}

export class ConfigReload {
  readonly #options: ReloadOptions;
  /** The token file and its token, at the start or at the latest reload. */
  #loaded: { readonly path: string; readonly token: BearerToken } | undefined;
  #tokenFault: string | undefined;

  /** @throws CodedError ADMIN_TOKEN_FILE if the configured file holds no token. */
  constructor(options: ReloadOptions) {
    this.#options = options;
    const { tokenFile } = options.config.admin;
    if (tokenFile === undefined) return;
    this.#loaded = { path: tokenFile, token: orThrow(this.#read(tokenFile)) };
  }

  /** The token that its file holds now. Undefined if it holds none, or if the admin API is disabled. */
  get token(): BearerToken | undefined {
    if (this.#loaded === undefined) return undefined;
    const token = readToken(this.#loaded.path);
    if (!token.ok && token.reason !== this.#tokenFault) {
      const { code, reason } = token;
      this.#options.log.warn({ code, reason }, "the admin API refuses all requests");
    }
    this.#tokenFault = token.ok ? undefined : token.reason;
    return token.ok ? token.value : undefined;
  }

  reload(): Result<Reloaded> {
    const { config, log } = this.#options;
    const reloaded = this.#apply();
    if (!reloaded.ok) {
      log.error(
        { code: reloaded.code },
        `${reloaded.reason}; the node keeps its current configuration`,
      );
    } else if (reloaded.value.needRestart.length > 0) {
      // A warning, so that it still appears if the new level is "warn".
      log.warn({ ...reloaded.value }, "configuration reloaded; some changes need a restart");
    } else {
      log.info({ ...reloaded.value }, "configuration reloaded");
    }
    if (reloaded.ok && reloaded.value.applied.includes(LEVEL)) {
      log.info({ logLevel: log.level(), started: config.log.level }, "log level");
    }
    return reloaded;
  }

  #apply(): Result<Reloaded> {
    const { config, log, levels, readConfig, peersFile } = this.#options;
    const next = readConfig();
    if (!next.ok) return next;
    const changed = changedLeaves(config, next.value);
    const applied: string[] = [];
    const { tokenFile } = next.value.admin;
    if (this.#loaded !== undefined && tokenFile !== undefined) {
      const token = this.#read(tokenFile);
      if (!token.ok) return fail(token.code, token.reason);
      if (!token.value.isSame(this.#loaded.token)) applied.push(TOKEN);
      this.#loaded = { path: tokenFile, token: token.value };
    }
    if (next.value.log.level !== log.level()) applied.push(LEVEL);
    levels.configure(next.value.log.level);
    if (peersFile?.readNow() === true) applied.push("p2p.peersFile");
    // Another file may hold the same token.
    const isAtOnce = (path: string): boolean =>
      path === LEVEL || (path === TOKEN && this.#loaded !== undefined && tokenFile !== undefined);
    const needRestart = changed.filter((path) => !isAtOnce(path));
    return ok({ applied, needRestart });
  }

  /** Also warns if the file is world-readable. */
  #read(path: string): Result<BearerToken, "ADMIN_TOKEN_FILE"> {
    const token = readToken(path);
    if (token.ok) warnOfOpenFile(path, "ADMIN_TOKEN_FILE", this.#options.log);
    return token;
  }
}

function readToken(path: string): Result<BearerToken, "ADMIN_TOKEN_FILE"> {
  let text: string;
  try {
    text = decodeText(readPlainFile(path, MAX_TOKEN_FILE_BYTES));
  } catch (cause) {
    return fail("ADMIN_TOKEN_FILE", unreadableSecret(TOKEN, cause).message);
  }
  const token = BearerToken.read(text);
  return token.ok ? token : fail(token.code, `${path}: ${token.reason}`);
}

const textAt = (config: NodeConfig, path: string): string | undefined =>
  JSON.stringify(valueAt(config, path.split(".")));

const changedLeaves = (before: NodeConfig, after: NodeConfig): readonly string[] =>
  CONFIG_LEAVES.map(({ path }) => path).filter(
    (path) => textAt(before, path) !== textAt(after, path),
  );
