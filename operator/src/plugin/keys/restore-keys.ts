/** `restore-keys`: creates the objects of a keys file that the namespace lacks. It never changes or deletes one. */
import { parseNetwork, type TimeCoinNetwork } from "../../api/network.ts";
import { VALIDATOR_GROUP } from "../../api/network-spec.ts";
import { counted } from "../../api/wording.ts";
import { NODE_KEY_FILE, VALIDATOR_KEY_FILE } from "../../desired/keys/keys-secret.ts";
import { listText } from "../../desired/keys/saved-objects.ts";
import { TREASURY_KEY_FILE } from "../../desired/keys/treasury-secret.ts";
import { NETWORK_LABEL, ROSTER_ANNOTATION } from "../../desired/labels.ts";
import type { KubeObject } from "../../kube/types.ts";
import { fileIn } from "../../observe/keys/key-custody.ts";
import { withGrant } from "../../plan/validation/grants.ts";
import { PluginError } from "../errors.ts";
import type { Kubectl } from "../kubectl.ts";
import type { Output } from "../output.ts";
import { findBy, listBy, NETWORKS } from "../view.ts";
import { checkValidator, missingKeys, secretsAndConfigMaps, validatorsOf } from "./cluster-keys.ts";
import {
  chainOf,
  findItem,
  genesisIdOf,
  hasSameData,
  idOf,
  isTreasury,
  type KeysFile,
  memberOfKey,
  refuseOtherChain,
} from "./keys-file.ts";

const isDamaged = (item: KubeObject): boolean =>
  [VALIDATOR_KEY_FILE, NODE_KEY_FILE, TREASURY_KEY_FILE].some(
    (file) => item.data?.[file] !== undefined && !fileIn(item, file).ok,
  );

function withoutRoster(item: KubeObject): KubeObject {
  const { [ROSTER_ANNOTATION]: _, ...annotations } = item.metadata.annotations ?? {};
  return { ...item, metadata: { ...item.metadata, annotations } };
}

async function create(
  kubectl: Kubectl,
  network: string,
  items: readonly KubeObject[],
): Promise<void> {
  if (items.length === 0) return;
  // The file's list of validators may be out of date. Without a list, the operator derives it from the StatefulSets.
  const hasMembers =
    findItem(items, genesisIdOf(network)) !== undefined &&
    (await listBy(kubectl, ["statefulsets", `--selector=${NETWORK_LABEL}=${network}`])).length > 0;
  // The keys come before the genesis, so that the operator never reports them as missing.
  const sorted = items
    .map((item) => withGrant(network, item))
    .toSorted((a, b) => b.kind.localeCompare(a.kind));
  const input = listText(hasMembers ? sorted.map(withoutRoster) : sorted);
  await kubectl.run(["create", "--filename=-"], { input });
}

function problemOf(item: KubeObject, present: KubeObject | undefined): string | undefined {
  if (present === undefined) return isDamaged(item) ? "is damaged in the file" : undefined;
  if (present.metadata.deletionTimestamp !== undefined) return "is being deleted";
  return hasSameData(item, present)
    ? undefined
    : "has other data in the cluster, and was not changed";
}

/** An error if neither the cluster nor the file has a validator's key, as with a file from before a rotation. */
function stillMissing(
  network: TimeCoinNetwork,
  present: readonly KubeObject[],
  file: KeysFile,
): PluginError | undefined {
  const checks = (validatorsOf(network, present) ?? []).map((validator) =>
    checkValidator(network, validator, [...present, ...file.items]),
  );
  return missingKeys(
    file.path,
    checks.filter(({ state }) => state === "Missing"),
  );
}

/** The network need not exist. */
export async function restoreKeys(
  kubectl: Kubectl,
  network: string,
  file: KeysFile,
): Promise<Output> {
  const present = await secretsAndConfigMaps(kubectl);
  const parsed = parseNetwork(await findBy(kubectl, NETWORKS, network));
  refuseOtherChain(file, chainOf(network, present));
  refuseOtherChain(file, parsed.network?.status.chain?.genesisHash);
  if (parsed.ok) refuseOtherChain(file, parsed.network.spec.expectedGenesisHash);
  const missing = file.items.filter((item) => !findItem(present, idOf(item)) && !isDamaged(item));
  await create(kubectl, network, missing);
  const problems = file.items.flatMap((item) => {
    const problem = problemOf(item, findItem(present, idOf(item)));
    if (problem === undefined || idOf(item) === genesisIdOf(network)) return [];
    // Credentials change, and the operator gives a full node or the faucet a new key.
    const isFatal =
      isTreasury(item) || memberOfKey(network, item)?.startsWith(`${VALIDATOR_GROUP}-`);
    return [{ text: `${idOf(item)} ${problem}`, isFatal }];
  });
  const fatal = problems.filter(({ isFatal }) => isFatal).map(({ text }) => text);
  const warnings = problems.filter(({ isFatal }) => !isFatal).map(({ text }) => text);
  const incomplete = parsed.ok ? stillMissing(parsed.network, present, file) : undefined;
  const created = missing.map(idOf);
  return {
    value: { network, genesisHash: file.genesisHash, created, warnings },
    lines: [
      ...created.map((id) => `created ${id}`),
      ...warnings.map((text) => `warning: ${text}`),
      `restored ${counted(created.length, "missing object")} from ${file.path}`,
      ...(file.genesisHash === undefined ? [] : [`genesis hash: ${file.genesisHash}`]),
    ],
    failure:
      fatal.length === 0 ? incomplete : new PluginError("PLUGIN_KEY_CONFLICT", fatal.join("; ")),
  };
}
