/** The commands that the plugin suggests. They must reach the same cluster as the command that the user typed. */
import type { NetworkStatus } from "../api/network-status.ts";
import type { Target } from "./kubectl.ts";

/** For a POSIX shell. */
const quoted = (text: string): string =>
  /^[\w@:./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;

/** Each flag has a space before it. */
export const clusterFlags = ({ kubeconfig, context }: Target): string =>
  Object.entries({ kubeconfig, context })
    .map(([flag, value]) => (value === undefined ? "" : ` --${flag}=${quoted(value)}`))
    .join("");

const COMMAND_START =
  /\bkubectl (timecoin|annotate|apply|create|delete|describe|get|label|logs|patch|rollout|scale|uncordon|wait)(?= )/g;

/** Adds the user's --context and --kubeconfig to each kubectl command in a message. */
export const forCluster = (message: string, target: Target): string =>
  message.replaceAll(COMMAND_START, (start) => `${start}${clusterFlags(target)}`);

/** The steps are alternatives, and the least harmful one comes first. */
export const nextStepLines = ({ nextSteps = [] }: NetworkStatus): string[] =>
  nextSteps.map(({ message }, i) => `${i === 0 ? "Next step" : "If you cannot"}: ${message}`);

/** For a condition's message that is shown beside `nextStepLines`. */
export function withoutNextSteps(message: string, { nextSteps = [] }: NetworkStatus): string {
  const steps = nextSteps.map((step) => step.message).join(". If you cannot, ");
  return steps === "" ? message : message.replace(`. Next step: ${steps}`, "");
}
