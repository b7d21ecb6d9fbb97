/**
 * What the tests of operator/src/kube share: a client for the fake API server, a silent logger, small
 * objects.
 */
import { pino } from "pino";
import { type Clock, systemClock } from "../src/kube/clock.ts";
import type { CallerOptions } from "../src/kube/connection/http-caller.ts";
import { KubeHttp } from "../src/kube/http.ts";
import type { JsonObject, KubeObject } from "../src/kube/types.ts";
import type { FakeApiServer } from "./fake-apiserver/server.ts";

export const silent = pino({ level: "silent" });
export const NAMESPACE = "chain";
/** The labels of an object that the spec of network demo may name. */
export const GRANTED = { "grant.timecoin.dev/demo": "true" };

/** A client with the production defaults, overridden by `options`. */
export function clientOf(fake: FakeApiServer, options: Partial<CallerOptions> = {}): KubeHttp {
  const base = { endpoint: fake.endpoint, clock: systemClock, random: Math.random };
  return new KubeHttp({ ...base, ...options });
}

/** Shortens waits of up to ten seconds a hundredfold, which speeds up retries but not deadlines. */
export const hurried: Clock = {
  ...systemClock,
  after: (delayMs, callback) =>
    systemClock.after(delayMs > 10_000 ? delayMs : delayMs / 100, callback),
};

export function configMap(
  name: string,
  fields: { data?: { [key: string]: string }; metadata?: JsonObject } = {},
): KubeObject {
  const { data = { key: "value" }, metadata = {} } = fields;
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name, namespace: NAMESPACE, ...metadata },
    data,
  };
}

/** An object of the operator's own kind, as a user writes it. */
export function network(name: string, spec: JsonObject = {}): KubeObject {
  const metadata = { name, namespace: NAMESPACE };
  return { apiVersion: "timecoin.dev/v1alpha1", kind: "TimeCoinNetwork", metadata, spec };
}
