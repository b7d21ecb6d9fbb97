// Reads an experiment's alerts and their rules from the HTTP API of Prometheus. The URL is the user's, so each request
// is bounded, follows no redirect, and no error repeats a response that is not Prometheus's.

import { CodedError, reasonOf } from "@timecoin/protocol/types/errors";
import { parseJson, send } from "@timecoin/sdk/client/http";
import * as z from "zod";
import type { ActiveAlert, AlertRule, AlertSource } from "../alert-watch.ts";
import {
  type Alerts,
  alertNamesOf,
  alertsQueryOf,
  isOfAnotherNetwork,
  type NetworkId,
} from "../plan/alerts.ts";

const TIMEOUT_MS = 5_000;
const MAX_RESPONSE_BYTES = 32 * 1024 * 1024;
const MAX_ERROR_LENGTH = 300;

const Refusal = z.object({ status: z.literal("error"), errorType: z.string(), error: z.string() });
const Time = z.object({ result: z.tuple([z.number(), z.string()]) });
const Series = z.object({
  result: z.array(z.object({ metric: z.record(z.string(), z.string()) })),
});
const Rule = z.object({
  type: z.string(),
  name: z.string(),
  /** Its `for`, in seconds. */
  duration: z.number().default(0),
  lastEvaluation: z.string(),
  lastError: z.string().default(""),
});
const Groups = z.object({
  groups: z.array(z.object({ interval: z.number(), rules: z.array(Rule) })),
});

export class PrometheusAlerts implements AlertSource {
  readonly #alerts: Alerts;
  readonly #network: NetworkId | undefined;

  /** @param network in a cluster, where one Prometheus watches several. */
  constructor(alerts: Alerts, network?: NetworkId) {
    this.#alerts = alerts;
    this.#network = network;
  }

  async active(): Promise<readonly ActiveAlert[]> {
    const { result } = await this.#get("query", [["query", alertsQueryOf(this.#alerts)]], Series);
    const own = this.#network;
    return result
      .filter(({ metric }) => own === undefined || !isOfAnotherNetwork(metric, own))
      .map(({ metric }) => ({
        name: metric["alertname"] ?? "",
        state: metric["alertstate"] === "firing" ? "Firing" : "Pending",
        member: metric["timecoin_dev_member"],
      }));
  }

  async rules(): Promise<readonly AlertRule[]> {
    // Ages come from the clock of Prometheus alone, which may differ from the runner's.
    const [nowSeconds] = (await this.#get("query", [["query", "time()"]], Time)).result;
    const names = alertNamesOf(this.#alerts);
    // An older Prometheus ignores the last two filters.
    const filters: [string, string][] = [
      ["type", "alert"],
      ["exclude_alerts", "true"],
      ...names.map((name): [string, string] => ["rule_name[]", name]),
    ];
    const { groups } = await this.#get("rules", filters, Groups);
    return groups.flatMap(({ interval, rules }) =>
      rules
        .filter(({ type, name }) => type === "alerting" && names.includes(name))
        .map(({ name, duration, lastEvaluation, lastError }) => ({
          name,
          forMs: duration * 1_000,
          intervalMs: interval * 1_000,
          ageMs: nowSeconds * 1_000 - (Date.parse(lastEvaluation) || 0),
          error: lastError.slice(0, MAX_ERROR_LENGTH),
        })),
    );
  }

  async #get<T>(path: string, parameters: [string, string][], schema: z.ZodType<T>): Promise<T> {
    const base = this.#alerts.prometheus.replace(/\/+$/, "");
    const url = `${base}/api/v1/${path}?${new URLSearchParams(parameters).toString()}`;
    const failure = (why: string) => new CodedError("CHAOS_ALERTS", `Prometheus at ${base} ${why}`);
    const options = { timeoutMs: TIMEOUT_MS, maxAnswerBytes: MAX_RESPONSE_BYTES };
    const { status, text } = await send(url, options).catch((error: unknown) => {
      throw failure(`cannot be reached: ${reasonOf(error).replace(`${url}: `, "")}`);
    });
    const body = parseJson(text);
    const refusal = Refusal.safeParse(body).data;
    if (refusal !== undefined)
      throw failure(`refused the request: ${refusal.error.slice(0, MAX_ERROR_LENGTH)}`);
    const parsed = z.object({ status: z.literal("success"), data: schema }).safeParse(body);
    if (parsed.success) return parsed.data.data;
    throw failure(`sent status ${status} and no response of its API for /api/v1/${path}`);
  }
}
