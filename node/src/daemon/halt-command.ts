// `timed halt show|clear`: shows why a stopped node halted, and lets it start again.

import { existsSync } from "node:fs";
import type { Command } from "commander";
import { lockDataDir, requireDataDir } from "../adapters/data-dir-lock.ts";
import {
  clearHaltMarker,
  type HaltMarker,
  haltMarkerPath,
  readHaltMarker,
  summaryOf,
} from "../adapters/halt-marker.ts";
import { moveTo, realDirectory } from "../adapters/level-store/rebuild.ts";
import { emptyDatabase, finishSwap } from "../adapters/level-store/restored-database.ts";
import { checkDataFormats } from "./data-formats.ts";
import { chainDirectory } from "./open-chain.ts";

interface Options {
  readonly dataDir: string;
  readonly json: boolean;
}

/** Adds `halt`; errors are CodedErrors for the caller to print. */
export function addHaltCommands(program: Command, out: (text: string) => void): void {
  const halt = program
    .command("halt")
    .description("the halt marker of a node that saw a fork, or a certified block that it rejects");
  add("show", "print what the node saw and which validators are responsible", (options) => {
    requireDataDir(options.dataDir);
    checkDataFormats(options.dataDir);
    const marker = readHaltMarker(options.dataDir);
    return { marker, text: marker === undefined ? "not halted" : describe(options, marker) };
  });
  add("clear", "allow the node to start again; a copy of the marker is kept", async (options) => {
    requireDataDir(options.dataDir);
    const lock = await lockDataDir(options.dataDir);
    try {
      checkDataFormats(options.dataDir);
      const marker = readHaltMarker(options.dataDir);
      if (marker === undefined) return { marker, text: "not halted" };
      const chain = setAside(options.dataDir, marker);
      const kept = clearHaltMarker(options.dataDir, Date.now());
      const text = `cleared: ${summaryOf(marker)}\nkept as ${kept}`;
      if (chain === undefined) return { marker, kept, text };
      const next = `the chain is kept as ${chain}; the next start syncs it again from peers`;
      return { marker, kept, chain, text: `${text}\n${next}` };
    } finally {
      await lock.release();
    }
  });

  function add(
    name: string,
    description: string,
    action: (options: Options) => Outcome | Promise<Outcome>,
  ): void {
    halt
      .command(name)
      .description(description)
      .requiredOption("-d, --data-dir <directory>", "the node's dataDir")
      .option("--json", "one line of JSON", false)
      .action(async (options: Options) => {
        const { marker, kept, chain, text } = await action(options);
        const halted = marker !== undefined && kept === undefined;
        const facts = { halted, kept, chain, marker };
        out(`${options.json ? JSON.stringify(facts) : text}\n`);
      });
  }
}

/**
 * Moves a diverged chain aside, so that the next start syncs from scratch, and returns its new
 * path. Keys, sign state and write-ahead log stay. This runs before the marker is removed, so an
 * interrupted clear can be repeated.
 */
function setAside(dataDir: string, marker: HaltMarker | "damaged"): string | undefined {
  if (marker === "damaged" || marker.kind !== "diverged") return undefined;
  const chain = realDirectory(chainDirectory(dataDir));
  finishSwap(chain);
  const aside = `${chain}.diverged-${marker.at.replaceAll(":", "")}`;
  if (existsSync(chain) && !existsSync(aside)) moveTo(chain, aside);
  if (!existsSync(chain)) emptyDatabase(chain);
  return existsSync(aside) ? aside : undefined;
}

interface Outcome {
  readonly marker: HaltMarker | "damaged" | undefined;
  readonly kept?: string;
  /** Where the chain was set aside. */
  readonly chain?: string;
  readonly text: string;
}

function describe({ dataDir }: Options, marker: HaltMarker | "damaged"): string {
  const path = haltMarkerPath(dataDir);
  if (marker === "damaged") return `halted: ${path} cannot be read`;
  return `halted since ${marker.at}: ${summaryOf(marker)}\n${marker.meaning}\nin full: ${path}`;
}
