import { expect, it } from "vitest";
import { CHAIN, genesisOf, publicKeyOf } from "../../../test/facts-fixture.ts";
import { type MemberRequest, sendRequest } from "./member-requests.ts";

it("sends no exit if the member has got its vote, or the set has changed, since the plan decided", async () => {
  const publicKey = publicKeyOf(4);
  const members = [{ publicKey, from: CHAIN.height }];
  const call = async (method: string) => {
    if (method !== "getvalidators") throw new Error("the treasury was asked");
    return { ...CHAIN, members, validatorBond: { satoshi: "1" } };
  };
  const request = { kind: "Exit", publicKey, genesis: genesisOf(4), treasury: {} } as MemberRequest;
  const send = (chainState: "Registered" | "Voting", setChanges = 0) =>
    sendRequest({ url: "", call }, { ...request, ruledOn: { chainState, setChanges } });
  await expect(send("Registered")).resolves.toBeUndefined();
  await expect(send("Voting", 1)).resolves.toBeUndefined();
  await expect(send("Voting")).rejects.toThrow("the treasury was asked");
});
