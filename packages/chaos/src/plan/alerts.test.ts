// The schema of an experiment's alerts, their query, and which alerts belong to a network.

import { faultsOf } from "@timecoin/protocol/types/errors";
import { expect, it } from "vitest";
import { Alerts, alertsQueryOf, isOfAnotherNetwork } from "./alerts.ts";

const GOOD = { prometheus: "https://prometheus.test:9090/prefix/", firing: ["Down"] };

it("has defaults for all but the URL and a name", () => {
  expect(Alerts.parse(GOOD)).toEqual({ ...GOOD, silent: [], matchers: [], fireWithin: 120_000 });
});

it.each([
  [{ prometheus: "http://me:secret@prometheus.test" }, "without credentials"],
  [{ prometheus: "http://prometheus.test/?token=secret" }, "without credentials"],
  [{ prometheus: "file:///rules" }, "must be an http"],
  [{ prometheus: "http://prometheus.test:99999" }, "not a valid URL"],
  [{ firing: [] }, "needs a name"],
  [{ firing: ["\ud800"] }, "valid Unicode"],
  [{ silent: ["Down"] }, "Down is named twice"],
  [{ firing: [], silent: ["Down"], clearWithin: "1m" }, "needs a name in firing"],
  [{ fireWithin: "31m" }, "at most 30m"],
  [{ matchers: [{ name: 'a="b",c', value: "" }] }, "letters, digits"],
  [{ matchers: [{ name: "alertstate", value: "pending" }] }, "set by the experiment"],
])("refuses %j", (change, reason) => {
  const { error } = Alerts.safeParse({ ...GOOD, ...change });
  const faults = error === undefined ? "" : faultsOf(error);
  expect(faults).toContain(reason);
  expect(faults).not.toContain("secret");
});

it("keeps names and values as text in the query", () => {
  const matchers = [{ name: "team", matchType: "!=", value: 'a"} or up{b="\\\n' }];
  const query = alertsQueryOf(Alerts.parse({ ...GOOD, silent: ['.*|"x"'], matchers }));
  expect(query).toBe(
    String.raw`ALERTS{alertname=~"Down|\\.\\*\\|\"x\"",team!="a\"} or up{b=\"\\\n"}`,
  );
});

it.each([
  [{ namespace: "qa", timecoin_dev_network: "demo" }, false],
  [{ timecoin_dev_network: "demo" }, false],
  [{ namespace: "timecoin-system" }, false],
  [{ namespace: "timecoin-system", network: "qa/demo" }, false],
  [{ network: "10.0.0.0/8" }, false],
  [{ namespace: "qa", timecoin_dev_network: "other" }, true],
  [{ namespace: "prod", timecoin_dev_network: "demo" }, true],
  [{ namespace: "timecoin-system", network: "prod/demo" }, true],
])("tells whether %j is of another network than qa/demo", (labels, isOther) => {
  expect(isOfAnotherNetwork(labels, { namespace: "qa", name: "demo" })).toBe(isOther);
});
