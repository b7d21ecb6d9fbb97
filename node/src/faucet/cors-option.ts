// `--cors-origin`, for commander.

import { ORIGIN_HINT, originOf } from "@timecoin/runtime/pure/cors";
import { InvalidArgumentError, Option } from "commander";

/** As in the node's rpc.corsOrigins. */
const MAX_ORIGINS = 64;

function addOrigin(text: string, before: readonly string[] = []): readonly string[] {
  const origin = originOf(text);
  if (origin === undefined) throw new InvalidArgumentError(`${ORIGIN_HINT}.`);
  if (before.length >= MAX_ORIGINS)
    throw new InvalidArgumentError(`expected at most ${MAX_ORIGINS} origins.`);
  return [...before, origin];
}

export const corsOriginOption = (what: string): Option =>
  new Option(
    "--cors-origin <origin>",
    `let web pages of this origin use ${what}, or all with *; may be repeated`,
  ).argParser(addOrigin);
