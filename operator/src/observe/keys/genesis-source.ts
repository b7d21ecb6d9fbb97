/**
 * Reads and validates the genesis that `spec.chain.genesis.from` names, while the spec can still be corrected
 * (docs/design/parties.md#external-validators).
 */

import { toHex } from "@timecoin/protocol/codec/hex";
import { type Genesis, genesisHashOf, parseGenesis } from "@timecoin/protocol/genesis";
import { plainJson } from "@timecoin/protocol/types/pasted-spaces";
import { PARTIES_KEY } from "../../desired/consortium/party-entry.ts";
import type { GenesisFacts } from "../../desired/context.ts";
import { keysName } from "../../desired/names.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import type { Facts } from "../../plan/facts.ts";
import { nodeKeyFault } from "../../plan/keys/imported.ts";
import { hasNeverStarted } from "../../plan/validation/spec-checks.ts";
import { readLastState } from "../backup/last-state.ts";
import { readSuccession } from "../backup/succession.ts";
import { checkAwaited } from "../consortium/founding.ts";
import type { ObserveOptions } from "../observation.ts";
import { sha256Of, validatorsIn } from "./genesis-reader.ts";

type Source =
  | (Pick<GenesisFacts, "hash" | "firstClaims"> & {
      readonly text: string;
      readonly genesis: Genesis;
    })
  | { readonly fault: string };

export type From = NonNullable<Facts["network"]["spec"]["chain"]["genesis"]["from"]>;

export async function readSource(
  options: ObserveOptions,
  facts: Facts,
  from: From,
): Promise<Source> {
  const { namespace, name: network, spec } = facts.network;
  const { name, key } = from.configMapRef;
  const ref = { kind: KINDS.ConfigMap, namespace, name };
  const { [key]: text, [PARTIES_KEY]: parties } =
    (await readIfThere(options.http, ref))?.data ?? {};
  const isAwaited = spec.chain.genesis.awaited !== undefined;
  if (isAwaited && (text === undefined || parties === undefined))
    return {
      fault: `ConfigMap ${name} with ${key} and ${PARTIES_KEY} is not there. \`kubectl timecoin consortium accept\` writes it`,
    };
  const file = `${key} of ConfigMap ${name}`;
  if (text === undefined)
    return {
      fault: `${file} is not there. Run: kubectl create configmap ${name} -n ${namespace} --from-file=${key}=FILE`,
    };
  // The actual hash is not reported, so that nobody copies it into the spec unverified.
  if (sha256Of(text) !== from.sha256)
    return {
      fault: `${file} has another SHA-256 than the spec says. Check both with whoever runs the chain`,
    };
  // The members get the copy without a byte order mark and no-break spaces, which an older image refuses.
  const plain = plainJson(text.replace(/^\uFEFF/, ""));
  const parsed = parseGenesis(plain, options.genesisReader.isPossessed);
  if (!parsed.ok) return { fault: `${file} is not a valid genesis: ${parsed.reason}` };
  const { chainId, profile } = parsed.value;
  if (chainId !== spec.chain.id || profile !== spec.chain.profile)
    return {
      fault: `${file} has the id ${chainId} and the profile ${profile}. Write these into spec.chain`,
    };
  const validators = validatorsIn(parsed.value);
  for (const { member, identity } of facts.members) {
    const fault =
      identity.state === "Present" ? nodeKeyFault(validators, identity.identity) : undefined;
    if (fault !== undefined)
      return {
        fault: `Secret ${keysName(network, member)} ${fault}. Delete it, and import the right keys`,
      };
  }
  const genesis = parsed.value;
  const checked = isAwaited
    ? await checkAwaited(options, facts, { genesis, parties: parties ?? "" })
    : { firstClaims: {} };
  if ("fault" in checked) return checked;
  return { text: plain, hash: toHex(genesisHashOf(genesis)), genesis, ...checked };
}

/** Whether a network without a genesis can use the source that its spec names. */
export async function judgeSource(
  options: ObserveOptions,
  facts: Facts,
): Promise<Pick<Facts, "sourceFault" | "sourceRules">> {
  const { from } = facts.network.spec.chain.genesis;
  if (!hasNeverStarted(facts)) return {};
  if (from === undefined) {
    const { fault } = await readLastState(options, facts.network);
    return { sourceFault: fault ?? (await readSuccession(options, facts.network)).fault };
  }
  const source = await readSource(options, facts, from);
  return "fault" in source
    ? { sourceFault: source.fault }
    : { sourceRules: source.genesis.parameters.rulesVersion };
}
