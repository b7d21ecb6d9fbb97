/** Lets a controller reconcile an object only while this operator serves the object's network. */
import { parseNetworkHead } from "../../api/network.ts";
import type { Reconcile } from "../../kube/controller/controller.ts";
import { keyOf } from "../../kube/controller/store.ts";
import { objectIn, textIn } from "../../observe/object-facts.ts";
import type { ReconcileOptions } from "../shared/options.ts";
import type { Serving } from "./serving.ts";

type Kind = "TimeCoinNetwork" | "TimeCoinTask" | "TimeCoinChaos";

/** Only the caches are read meanwhile. */
const LOOK_AGAIN = { requeueAfterMs: 3_000 };

export function onlyServed(
  options: ReconcileOptions,
  serving: Serving,
  kind: Kind,
  reconcile: Reconcile,
): Reconcile {
  return async (key, context) => {
    const networkKey = kind === "TimeCoinNetwork" ? key : networkKeyOf(options, kind, key);
    const network = parseNetworkHead(options.reflectors.TimeCoinNetwork.store.get(networkKey));
    if (network === undefined)
      return serving.isLeftToOther(networkKey) ? LOOK_AGAIN : await reconcile(key, context);
    const isOwnClass = network.spec.operatorClass === options.operatorClass;
    const turn = isOwnClass ? serving.turnFor(network).kind : "StandBack";
    if (turn === "Serve") return await reconcile(key, context);
    if (turn === "StandBack") forget(options, network);
    return kind === "TimeCoinNetwork" && !isOwnClass ? {} : LOOK_AGAIN;
  };
}

/** An experiment that names no network goes by the first of its namespace that has this operator's class. */
function networkKeyOf(
  { reflectors, operatorClass }: ReconcileOptions,
  kind: Kind,
  key: string,
): string {
  const object = reflectors[kind].store.get(key);
  if (object === undefined) return "";
  const { namespace } = object.metadata;
  const name =
    textIn(object.status, "network") || textIn(objectIn(object.spec, "networkRef"), "name");
  if (name !== "") return `${namespace}/${name}`;
  const candidates = reflectors.TimeCoinNetwork.store
    .all()
    .filter((each) => each.metadata.namespace === namespace)
    .filter((each) => parseNetworkHead(each)?.spec.operatorClass === operatorClass);
  return candidates.map(keyOf).toSorted()[0] ?? "";
}

/** The other operator may delete the genesis on purpose, so this one must not restore it from memory later. */
function forget(
  options: ReconcileOptions,
  network: { readonly namespace: string; readonly name: string },
): void {
  const key = `${network.namespace}/${network.name}`;
  options.collector.forget(key);
  options.debouncer.forget(key);
  options.progressClock.forget(key);
  options.observer.forgotten(key);
  options.genesisReader.forget(network);
}
