import { randomBytes } from "node:crypto";
import { expect, it, onTestFinished } from "vitest";
import { networkOf } from "../../../test/facts-fixture.ts";
import { FakeApiServer } from "../../../test/fake-apiserver/server.ts";
import { clientOf, NAMESPACE } from "../../../test/kube-harness.ts";
import { VirtualClock } from "../../../test/kube-virtual-clock.ts";
import { createMemberKeys } from "../../controllers/shared/member-keys.ts";
import { validatorNamed } from "../../desired/names.ts";
import { KINDS } from "../../kube/kinds.ts";
import { KeyCustody } from "./key-custody.ts";

it("a key that was found missing stays so for a caller who takes older knowledge", async () => {
  const fake = await FakeApiServer.start();
  onTestFinished(() => fake.close());
  const [http, clock] = [clientOf(fake), new VirtualClock()];
  const custody = new KeyCustody({ http, clock });
  const [network, member] = [networkOf(), validatorNamed("val-0")];
  const operator = { namespace: "timecoin-system", clusterDomain: "cluster.local" };
  const stateBy = async (maxAgeMs: number) =>
    (await custody.identityOf(network, member, maxAgeMs)).state;
  await createMemberKeys({ http, randomBytes }, { network, operator }, member);
  expect(await stateBy(30_000)).toBe("Present");
  const ref = { kind: KINDS.Secret, namespace: NAMESPACE, name: "demo-val-0-keys" };
  await http.delete(ref, { uid: (await http.get(ref)).metadata.uid ?? "" });
  await clock.advance(6_000);
  expect([await stateBy(5_000), await stateBy(30_000)]).toEqual(["Missing", "Missing"]);
});
