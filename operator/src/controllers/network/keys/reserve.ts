/**
 * Reserves the keys of a network's validators (docs/design/custody.md#reservations). A reservation is a create, so only
 * one of two networks wins. The plan allows a pod once the cache shows the reservation. At rest nothing is sent.
 */

import { API_VERSION, type TimeCoinNetwork } from "../../../api/network.ts";
import {
  type ChainKey,
  holderOf,
  RESERVATION_KIND,
  reservationName,
} from "../../../api/reservation.ts";
import { NETWORK_LABEL } from "../../../desired/labels.ts";
import { eachLimited } from "../../../kube/each-limited.ts";
import { isAlreadyExists } from "../../../kube/errors.ts";
import { KINDS } from "../../../kube/kinds.ts";
import type { KubeObject } from "../../../kube/types.ts";
import { NETWORK_UID_ANNOTATION } from "../../../observe/keys/reservations.ts";
import type { ReservationFacts } from "../../../plan/facts.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { ReconcileOptions } from "../../shared/options.ts";
import {
  CLASS_ANNOTATION,
  releaseUnused,
  releaseWithoutNamespace,
  unlessOvertaken,
} from "./release.ts";

const PARALLEL = 8;

/** Reserves the keys that the validators need, and releases those that they need no more. */
export async function keepReservations(
  options: ReconcileOptions,
  view: NetworkView,
): Promise<void> {
  const { network, reservations = new Map<string, ReservationFacts>(), members } = view.facts;
  await eachLimited([...reservations], PARALLEL, async ([member, { key, state, isUnreserved }]) => {
    if (isUnreserved === true) return;
    const stored = options.reflectors.TimeCoinKeyReservation.store.get(reservationName(key));
    if (state === "Free") await reserve(options, network, { key, member });
    if (state === "Inherited" && stored !== undefined) await inherit(options, network, stored);
    if (state === "Taken" && stored !== undefined) await releaseWithoutNamespace(options, stored);
  });
  await releaseUnused(options, network, ({ metadata }, holder) => {
    const wanted = reservations.get(holder.member);
    // A member whose Secret or genesis is lost keeps what it has.
    if (wanted === undefined) return !members.some(({ member }) => member.name === holder.member);
    return reservationName(wanted.key) !== metadata.name;
  });
}

const annotationsOf = ({ uid, spec }: TimeCoinNetwork) => ({
  [NETWORK_UID_ANNOTATION]: uid,
  [CLASS_ANNOTATION]: spec.operatorClass,
});

async function reserve(
  { http, actionLog }: ReconcileOptions,
  network: TimeCoinNetwork,
  { key, member }: { readonly key: ChainKey; readonly member: string },
): Promise<void> {
  const { namespace, name } = network;
  try {
    await http.create(KINDS.TimeCoinKeyReservation, {
      apiVersion: API_VERSION,
      kind: RESERVATION_KIND,
      metadata: {
        name: reservationName(key),
        labels: { [NETWORK_LABEL]: name },
        annotations: annotationsOf(network),
      },
      spec: { ...key, holder: { namespace, network: name, member } },
    });
  } catch (error) {
    if (isAlreadyExists(error)) return; // the cache will show whose it is
    throw error;
  }
  const reason = `no pod may have key ${key.fingerprint} without a reservation`;
  actionLog.did("reserved a key", { network: `${namespace}/${name}`, member, reason });
}

/** The write gives it a new version. So a release that was decided for the earlier network fails. */
async function inherit(
  { http }: ReconcileOptions,
  network: TimeCoinNetwork,
  reservation: KubeObject,
): Promise<void> {
  const holder = holderOf(reservation);
  if (holder?.namespace !== network.namespace || holder.network !== network.name) return;
  const { name = "", resourceVersion } = reservation.metadata;
  const metadata = { resourceVersion, annotations: annotationsOf(network) };
  await unlessOvertaken(
    http.mergePatch({ kind: KINDS.TimeCoinKeyReservation, name }, { metadata }),
  );
}
