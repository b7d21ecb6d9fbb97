/** The commands that request a change. Each is one patch; the operator's arbiter decides when a pod stops. */
import type { NetworkSpecInput } from "../api/network-spec.ts";
import { rfc3339 } from "../api/rfc3339.ts";
import { workloadName } from "../desired/names.ts";
import { imageName, isPromoted } from "../desired/upgrade/member-image.ts";
import { PluginError } from "./errors.ts";
import type { Output } from "./output.ts";
import { turnText } from "./parties.ts";
import { memberNamed, NETWORKS, type View } from "./view.ts";

export const patchArgs = (name: string, patch: string) => [
  "patch",
  NETWORKS,
  name,
  "--type=merge",
  `--patch=${patch}`,
];

async function change(view: View, patch: object, message: string): Promise<Output> {
  await view.kubectl.run(patchArgs(view.network.name, JSON.stringify(patch)));
  return requested(view, message);
}

function requested({ network: { name, spec } }: View, text: string): Output {
  const stopped = spec.suspend
    ? "; the network is suspended until you set spec.suspend to false"
    : "";
  const message = `${text}${spec.paused ? "; nothing happens while it is paused" : stopped}`;
  return { value: { network: name, message }, lines: [`${name}: ${message}`] };
}

/** What a request that stops validators adds in a consortium. */
function inTurn({ network: { spec, status } }: View): string {
  if (spec.consortium === undefined) return "";
  const turn = status.consortium?.turn === undefined ? "" : `: ${turnText(status, Date.now())}`;
  return `. A validator that signs waits for this party's turn (AwaitingTurn)${turn}`;
}

export const hold = (view: View) =>
  change(
    view,
    { spec: { upgrade: { hold: true, promoted: null } } },
    "a new image is rolled out to its canaries only",
  );

export function resume(view: View): Promise<Output> {
  const failure = view.network.status.upgrade?.failure;
  const more =
    failure === undefined ? "" : `; the rollout of this image stays stopped, because ${failure}`;
  return change(view, { spec: { upgrade: { hold: false } } }, `upgrades are not held${more}`);
}

export function promote(view: View): Promise<Output> {
  const { name, spec, status } = view.network;
  const { tag } = spec.image;
  if (status.upgrade === undefined || status.upgrade.stable === imageName(spec.image)) {
    throw new PluginError("PLUGIN_USAGE", `network ${name} has no upgrade to promote`);
  }
  if (spec.upgrade.atHeight !== undefined) {
    const message = `network ${name} upgrades at height ${spec.upgrade.atHeight}, so there is no canary to promote`;
    throw new PluginError("PLUGIN_USAGE", message);
  }
  if (isPromoted(spec) && status.upgrade.failure !== undefined) {
    const message = `${tag} has failed in network ${name} after its promotion. To retry, hold it and promote it again`;
    throw new PluginError("PLUGIN_USAGE", message);
  }
  return change(
    view,
    { spec: { upgrade: { promoted: imageName(spec.image) } } },
    `${tag} is rolled out to all members once it has passed its check${inTurn(view)}`,
  );
}

export async function restart(view: View, member: string | undefined): Promise<Output> {
  if (member === undefined) {
    const spec = { restartedAt: rfc3339(Date.now()) };
    return await change(view, { spec }, `all members restart, one at a time${inTurn(view)}`);
  }
  const { name, role } = memberNamed(view, member);
  const workload = workloadName(view.network.name, name);
  await view.kubectl.run(["rollout", "restart", `statefulset/${workload}`]);
  const wait = role === "Validator" ? inTurn(view) : "";
  return requested(view, `${member} restarts once the chain can spare it${wait}`);
}

/** Reads the raw list, because parsing the spec turns numeric quantities into strings. */
export async function storedMembers({ kubectl, network }: View) {
  const text = await kubectl.run(["get", NETWORKS, network.name, "--output=json"]);
  return (JSON.parse(text) as { spec: NetworkSpecInput }).spec.validators.members ?? [];
}

export async function setMembers(
  view: View,
  listed: readonly object[],
  members: readonly object[],
): Promise<void> {
  // The patch replaces the whole list, so `test` keeps it from overwriting a concurrent change.
  const path = "/spec/validators/members";
  const patch = JSON.stringify([
    { op: "test", path, value: listed },
    { op: "add", path, value: members },
  ]);
  await view.kubectl.run(["patch", NETWORKS, view.network.name, "--type=json", `--patch=${patch}`]);
}

export async function fence(view: View, name: string, isLifted: boolean): Promise<Output> {
  const listed = await storedMembers(view);
  const others = listed.filter((each) => each.name !== name);
  const own = listed.find((each) => each.name === name);
  if (own?.state === "Leave") {
    throw new PluginError(
      "PLUGIN_USAGE",
      `${name} is set to leave; change its state in the spec first`,
    );
  }
  // The fence of a validator that has left can still be lifted.
  if (own === undefined && memberNamed(view, name).role !== "Validator") {
    throw new PluginError("PLUGIN_USAGE", `${name} is a full node; only validators can be fenced`);
  }
  const entry = { ...own, name, state: isLifted ? "Run" : "Stop" };
  const isPlain = Object.keys(entry).every((field) => field === "name" || field === "state");
  const members = isLifted && isPlain ? others : [...others, entry];
  await setMembers(view, listed, members);
  const result = isLifted ? "may run" : `stops once the chain can spare it${inTurn(view)}`;
  return requested(view, `${name} ${result}`);
}
