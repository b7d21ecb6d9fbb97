// The alerts that an experiment expects, and the PromQL that selects them. A user's text enters a query only as a
// quoted string. Pure.

import * as z from "zod";
import { duration } from "./duration.ts";

const MAX_NAMES = 16;
const MAX_MATCHERS = 8;
const MAX_WAIT_MS = 30 * 60_000;
/** Without a user, a query or a fragment. Also valid RE2, so the API server refuses credentials before it stores them. */
const BASE_URL = /^https?:\/\/[^\s/\\@?#]+(\/[^\s?#]*)?$/;

/** PromQL cannot quote half of a surrogate pair. */
const text = (maxLength: number) =>
  z
    .string()
    .max(maxLength)
    .refine((value) => !/\p{Cs}/u.test(value), "must be valid Unicode");

const names = (what: string) => z.array(text(253).min(1)).max(MAX_NAMES).default([]).describe(what);

const wait = (what: string) =>
  duration(what)
    .refine((ms) => ms <= MAX_WAIT_MS, "must be at most 30m")
    .describe(what);

const Matcher = z.strictObject({
  name: z
    .string()
    .max(128)
    .regex(/^[a-zA-Z_][a-zA-Z0-9_]*$/, "must be letters, digits and underscores")
    .refine(
      (name) => !["__name__", "alertname", "alertstate"].includes(name),
      "is set by the experiment itself",
    )
    .describe("Name of the label"),
  matchType: z
    .enum(["=", "!=", "=~", "!~"])
    .default("=")
    .describe("As in PromQL: equal, not equal, matches the regular expression, or does not"),
  value: text(253).describe("The value or regular expression. A missing label has the empty value"),
});

export const Alerts = z
  .strictObject({
    prometheus: z
      .string()
      .max(512)
      .regex(BASE_URL, {
        message: "must be an http:// or https:// URL without credentials, query or fragment",
        abort: true,
      })
      .refine((url) => URL.canParse(url), "is not a valid URL")
      .describe("Base URL of the Prometheus that evaluates the rules, without credentials"),
    firing: names("Names of the alerts that must start to fire after the first fault"),
    silent: names("Names of the alerts that must not fire after the first fault"),
    fireWithin: wait(
      "Time after the last step in which an alert may still start to fire, at most 30m. Silent alerts are watched for all of it",
    ).prefault("2m"),
    clearWithin: wait(
      "If set, the alerts in firing must stop this soon after the last step, or after their start if that is later. At most 30m",
    ).optional(),
    matchers: z
      .array(Matcher)
      .max(MAX_MATCHERS)
      .default([])
      .describe("Only alerts whose labels satisfy all of these count"),
  })
  .superRefine(({ firing, silent, clearWithin }, context) => {
    const refuse = (field: string, message: string): void =>
      context.addIssue({ code: "custom", path: [field], message });
    const all = [...firing, ...silent];
    const twice = all.find((name, position) => all.indexOf(name) < position);
    if (all.length === 0) refuse("firing", "needs a name, unless silent has one");
    if (twice !== undefined)
      refuse(silent.includes(twice) ? "silent" : "firing", `${twice} is named twice`);
    if (clearWithin !== undefined && firing.length === 0)
      refuse("clearWithin", "needs a name in firing");
  });
export type Alerts = z.output<typeof Alerts>;

export const alertNamesOf = ({ firing, silent }: Alerts): readonly string[] => [
  ...firing,
  ...silent,
];

/** The longest time for which a run waits for alerts after its last step. */
export const alertWaitMsOf = (alerts: Alerts | undefined): number =>
  (alerts?.fireWithin ?? 0) + (alerts?.clearWithin ?? 0);

/** Every escape of JSON is also one of PromQL. */
const quoted = (value: string): string => JSON.stringify(value);

const regexLiteral = (value: string): string => value.replaceAll(/[\\.+*?()|[\]{}^$]/g, "\\$&");

/** Selects the pending and firing alerts that the experiment names. */
export function alertsQueryOf(alerts: Alerts): string {
  const anyName = alertNamesOf(alerts).map(regexLiteral).join("|");
  const more = alerts.matchers.map(
    ({ name, matchType, value }) => name + matchType + quoted(value),
  );
  return `ALERTS{${[`alertname=~${quoted(anyName)}`, ...more].join(",")}}`;
}

export interface NetworkId {
  readonly namespace: string;
  readonly name: string;
}

/**
 * Whether an alert's labels name a different network. `namespace` alone does not: an alert about the operator has the
 * operator's. The operator's own series name a network as network="NAMESPACE/NAME".
 */
export function isOfAnotherNetwork(
  labels: Readonly<Record<string, string>>,
  own: NetworkId,
): boolean {
  const { timecoin_dev_network: name, namespace = own.namespace, network = "" } = labels;
  if (name !== undefined) return name !== own.name || namespace !== own.namespace;
  return /^[a-z0-9-]+\/[a-z0-9-]+$/.test(network) && network !== `${own.namespace}/${own.name}`;
}
