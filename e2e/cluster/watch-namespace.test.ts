// An upgrade of the operator's chart warns if it leaves networks without an operator. It needs only an API server.

import { expect, it, onTestFinished } from "vitest";
import { kubectl } from "../../tools/cluster/kubectl.ts";
import { versions } from "../../tools/cluster/versions.ts";
import { fromRoot } from "../../tools/network/product-images.ts";
import { Progress } from "../../tools/programs/progress.ts";
import { run } from "../../tools/programs/run-command.ts";
import { smallNetwork } from "../harness/network/small-network.ts";
import { startApiServer } from "../harness/processes/api-server.ts";

const LIMIT = { timeoutMs: 120_000 };
const ADVICE = "--set 'watchNamespace=*'";

it("names the networks that an empty watchNamespace no longer serves", async () => {
  const server = await startApiServer(new Progress(), versions.supported[0]);
  onTestFinished(() => server.stop());
  const notesOf = async (chart: string, ...args: string[]): Promise<string> => {
    const release = ["upgrade", "--install", chart, fromRoot("charts", chart), ...args];
    return (await run(server.helmPath, [...release, "--kubeconfig", server.kubeconfigPath], LIMIT))
      .stdout;
  };
  const watching = (value: string): Promise<string> =>
    notesOf("timecoin-operator", "--set-string", `watchNamespace=${value}`);
  const create = (namespace: string, name: string, changes?: object) => {
    const network = smallNetwork(name, { repository: "timecoin/timed", tag: "1" }, changes);
    const input = JSON.stringify(network);
    return kubectl(server, ["create", "-n", namespace, "-f", "-"], { ...LIMIT, input });
  };
  await notesOf("timecoin-crds");
  await kubectl(server, ["wait", "crd", "--all", "--for=condition=Established"], LIMIT);
  await kubectl(server, ["create", "namespace", "other"], LIMIT);
  await create("default", "near");
  await create("other", "far");
  await create("other", "foreign", { operatorClass: "another" });

  expect(await watching("")).not.toContain(ADVICE);
  // This renders the variable that an empty value gave in the rules-0 build.
  expect(await watching("*")).not.toContain(ADVICE);
  const warning = await watching("");
  expect(warning).toContain("WARNING");
  expect(warning).toContain(`no longer have an operator:\n  other/far\nTo serve`);
  expect(warning).toContain(ADVICE);
  const reminder = await watching("");
  expect(reminder).not.toContain("WARNING");
  expect(reminder).toContain(ADVICE);
});
