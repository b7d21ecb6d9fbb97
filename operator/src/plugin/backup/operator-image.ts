/** Finds a node image before any spec is known. A release puts the node's image beside the operator's, with the same tag. */
import { listIn, objectIn, textIn } from "../../observe/object-facts.ts";
import { PluginError } from "../errors.ts";
import type { Kubectl } from "../kubectl.ts";
import { listBy } from "../view.ts";
import type { ImageParts } from "./restore-flags.ts";

const OPERATORS = ["deployments", "--selector=app.kubernetes.io/name=timecoin-operator"];
const OPERATOR_IMAGE = /^(.+\/)operator:([^:/@]+)(@.+)?$/;

async function operatorImages(kubectl: Kubectl, ...flags: readonly string[]): Promise<string[]> {
  const deployments = await listBy(kubectl, [...OPERATORS, ...flags]).catch((error: unknown) => {
    if (error instanceof PluginError && /forbidden/i.test(error.message)) return [];
    throw error;
  });
  const images = deployments
    .flatMap(({ spec }) => listIn(objectIn(objectIn(spec, "template"), "spec"), "containers"))
    .filter((container) => textIn(container, "name") === "operator")
    .map((container) => textIn(container, "image"));
  return [...new Set(images)];
}

/** Anyone can give a Deployment in another namespace that label, so all that have it must agree. */
export async function nodeImageOfOperator(kubectl: Kubectl): Promise<ImageParts> {
  const own = await operatorImages(kubectl);
  const images = own.length > 0 ? own : await operatorImages(kubectl, "--all-namespaces");
  const [, registry, tag] = OPERATOR_IMAGE.exec(images[0] ?? "") ?? [];
  if (images.length === 1 && tag !== undefined) return { repository: `${registry}timed`, tag };
  const found =
    images.length === 0 ? "you can see no operator" : `the operator runs ${images.join(" and ")}`;
  throw new PluginError(
    "PLUGIN_USAGE",
    `a node image must read the bucket, and none can be derived, because ${found}. Pass one with --image`,
  );
}
