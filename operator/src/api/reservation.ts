/**
 * TimeCoinKeyReservation: which member may sign with a validator key on one chain. It is cluster-scoped and named after
 * the chain and the key, so the API server guarantees that only one exists (docs/design/custody.md#reservations).
 */
import { z } from "zod";
import { type Rule, rules } from "./schema-parts.ts";

export const RESERVATION_KIND = "TimeCoinKeyReservation";

export const ReservationSpecSchema = z
  .object({
    genesisHash: z.string().max(64).describe("Hash of the genesis, which identifies the chain"),
    fingerprint: z
      .string()
      .max(40)
      .describe("Hash of the public validator key, as `kubectl timecoin keys` shows it"),
    holder: z
      .object({
        namespace: z.string().min(1).max(63).describe("Namespace of the network"),
        network: z.string().min(1).max(24).describe("Name of the network"),
        member: z.string().min(1).max(32).describe("Name of the validator"),
      })
      .describe("The only member whose pod may have this key"),
  })
  .meta(rules({ rule: "self == oldSelf", message: "a reservation cannot change" }));

export type ReservationSpec = z.output<typeof ReservationSpecSchema>;
export type Holder = ReservationSpec["holder"];

/** A validator key on one chain. */
export type ChainKey = Omit<ReservationSpec, "holder">;

export const reservationName = ({ genesisHash, fingerprint }: ChainKey): string =>
  `${genesisHash}.${fingerprint}`;

export const NAMED_BY_ITS_KEY: Required<Rule> = {
  rule: "self.metadata.name == self.spec.genesisHash + '.' + self.spec.fingerprint",
  message: "the name must be genesisHash.fingerprint",
  fieldPath: ".metadata.name",
};

/** Undefined if the stored reservation is unreadable. */
export const holderOf = (object: { readonly spec?: unknown }): Holder | undefined =>
  ReservationSpecSchema.safeParse(object.spec).data?.holder;

export const isSameHolder = (one: Holder | undefined, other: Holder): boolean =>
  one?.namespace === other.namespace &&
  one.network === other.network &&
  one.member === other.member;
