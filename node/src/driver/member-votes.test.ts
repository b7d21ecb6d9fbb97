// Networks of whole nodes under rules version 3: the route of the votes on members, and what follows for a node.

import { txidOf } from "@timecoin/protocol/crypto/ids";
import { admissionOf, rotatePayload } from "@timecoin/protocol/crypto/member-request";
import { publicKeyOf } from "@timecoin/protocol/crypto/pure-keys";
import { verifySignature as verify } from "@timecoin/protocol/crypto/verify/verify";
import { ledgerParamsOf } from "@timecoin/protocol/genesis/ledger-start";
import { identify } from "@timecoin/protocol/ledger/validate-transaction";
import { walletOf } from "@timecoin/protocol/test/ledger-fixtures";
import type { MemberRequest } from "@timecoin/protocol/types/member-request";
import { NEVER } from "@timecoin/protocol/types/validator-state";
import { expect, it } from "vitest";
import { type DriverNetworkOptions, nodeSeed } from "../../test/driver-network.ts";
import { ADMIT_CANDIDATE, BY_VOTE, CANDIDATE, VotingNetwork } from "../../test/voting-network.ts";
import { AdmittedMembers } from "./transactions/admitted-members.ts";

const ADMITTER = walletOf(50).key;
const OF_VOTES = { rulesVersion: 3, admissionKey: BY_VOTE.admissionKey };
const OF_KEY = { rulesVersion: 2, admissionKey: ADMITTER.publicKey };
const REMOVE_LAST = { kind: "remove", nodeKey: publicKeyOf(nodeSeed(3)) } as const;

function started(options: DriverNetworkOptions): VotingNetwork {
  const network = new VotingNetwork(options);
  network.start();
  network.untilHeight(2);
  return network;
}

const admitted = (network: VotingNetwork) =>
  network.registration(admissionOf(ADMITTER, network.genesisHash, ADMIT_CANDIDATE as never));

const penaltiesIn = ({ nodes }: VotingNetwork) =>
  nodes.flatMap(({ log }) => log.filter(({ message }) => message.includes("broke the protocol")));

it("a validator that is voted out logs that once, and follows the chain", () => {
  const network = started({ fullNodes: 1, parameters: { rulesVersion: 3 } });
  network.finalize(network.approvals(REMOVE_LAST), network.at(4));
  network.untilHeight(network.at(0).height + 10);
  const removed = network.at(3);
  network.finalize([network.payment(15, 6)], removed);
  expect([removed.node.chain.validators.length, removed.node.chain.selfIndex]).toEqual([
    3,
    undefined,
  ]);
  const lines = network.nodes.map(
    ({ log }) => log.filter(({ message }) => message.includes("has left the validator set")).length,
  );
  expect([lines, penaltiesIn(network)]).toEqual([[0, 0, 0, 1, 0], []]);
  network.checkSafety();
});

it("a validator's pending rotation does not keep its withdrawal out", () => {
  const network = started({ parameters: OF_VOTES });
  network.start(network.addWithKey("candidate", CANDIDATE.key));
  network.finalize(network.approvals(ADMIT_CANDIDATE));
  network.finalize([network.registration()]);
  network.finalize([network.ready()]);
  network.untilHeight(network.at(0).height + 2);
  const rotation = network.requesting((at) => rotatePayload(CANDIDATE.key, walletOf(63).key, at));
  network.finalize([rotation, network.withdrawal()]);
  expect(network.candidate?.until).toBeLessThan(NEVER);
});

it("a pending approval leaves every mempool once its change has happened", () => {
  const network = started({ parameters: OF_VOTES });
  const [late] = network.approvals(REMOVE_LAST, [3]);
  if (late === undefined) throw new Error("there is an approval");
  for (const { node } of network.nodes) {
    const select = node.mempool.select.bind(node.mempool);
    node.mempool.select = (...args) => select(...args).filter(({ id }) => id !== identify(late).id);
  }
  expect(network.at(0).node.driver.submit(late).ok).toBe(true);
  network.finalize(network.approvals(REMOVE_LAST));
  network.untilHeight(network.at(0).height + 2);
  expect(network.nodes.map(({ node }) => node.mempool.size)).toEqual([0, 0, 0, 0]);
});

it.each([
  ["a key to votes", OF_KEY, BY_VOTE],
  ["votes to a key", OF_VOTES, { admissionKey: ADMITTER.publicKey }],
])("a change of the admission from %s drops a pending registration", (_, parameters, change) => {
  const network = started({ parameters });
  if (parameters === OF_VOTES) network.finalize(network.approvals(ADMIT_CANDIDATE));
  const activationHeight = network.at(0).height + 12;
  network.changeRules({ ...change, activationHeight });
  for (const { node } of network.nodes) node.mempool.select = () => [];
  const tx = parameters === OF_VOTES ? network.registration() : admitted(network);
  const { driver, mempool } = network.at(0).node;
  expect(driver.submit(tx).ok).toBe(true);
  network.untilHeight(activationHeight - 3);
  expect(mempool.size).toBe(1);
  network.untilHeight(activationHeight - 1);
  expect(network.nodes.map(({ node }) => node.mempool.size)).toEqual([0, 0, 0, 0]);
  expect([driver.submit(tx).ok, penaltiesIn(network)]).toEqual([false, []]);
});

it("a member of the former key is ready once a quorum approves it, also at a pruned node", () => {
  const network = started({ parameters: OF_KEY });
  network.finalize([admitted(network)]);
  network.changeRules(BY_VOTE);
  const { node, store } = network.at(0);
  expect(node.driver.submit(network.ready())).toMatchObject({ code: "TX_MEMBERSHIP" });
  network.finalize(network.approvals(ADMIT_CANDIDATE));
  const pruned = new AdmittedMembers({
    store: { head: () => store.head(), block: () => undefined },
    params: ledgerParamsOf(network.genesis, network.genesisHash),
    verify,
  });
  const request = { kind: "ready", publicKey: CANDIDATE.key.publicKey } as MemberRequest;
  expect(pruned.refuse(request)).toBeUndefined();
  network.finalize([network.ready()]);
  expect(network.candidate?.from).toBeLessThan(NEVER);
});

it("a node that has missed the activation takes no new request, and nobody is penalized", () => {
  const network = started({ fullNodes: 1, parameters: OF_KEY });
  const behind = network.at(4);
  behind.crash();
  network.changeRules(BY_VOTE);
  network.finalize(network.approvals(ADMIT_CANDIDATE));
  const pending = [network.registration(), ...network.approvals(REMOVE_LAST, [0])];
  behind.start();
  expect(pending.map((tx) => behind.node.driver.submit(tx).ok)).toEqual([false, false]);
  network.finalize(pending);
  expect(pending.filter(({ body }) => behind.store.transaction(txidOf(body)))).toEqual(pending);
  expect(penaltiesIn(network)).toEqual([]);
});
