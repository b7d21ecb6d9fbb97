// A validator shows evidence against itself, to take the one slot that the pool has for it, and votes twice.

import { doubleSigned } from "@timecoin/protocol/test/ledger-fixtures";
import { type Height, PREVOTE } from "@timecoin/protocol/types/chain";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../test/driver-network.ts";

const AGE = 12;

function withCulprit() {
  const network = new DriverNetwork({ parameters: { maxEvidenceAgeBlocks: AGE } });
  const honest = network.nodes.slice(0, 3);
  network.start(...honest);
  const culprit = network.loosePeer(3);
  network.untilHeight(AGE + 2);
  const showEvidenceOf = (height: Height): void => {
    const place = { kind: "doublePrevote", height, round: 0 } as const;
    const evidence = doubleSigned(network.keyOf(3), place, network.genesisHash);
    for (const node of honest) culprit.send(node, { type: "evidence", evidence });
  };
  return { network, honest, culprit, showEvidenceOf };
}

it("is convicted although its first piece expires with the block in progress", () => {
  const { network, honest, culprit, showEvidenceOf } = withCulprit();
  const height = network.at(0).height + 2;
  const proposal = () =>
    network.signed.find((place) => new RegExp(`/${height}/\\d+/1$`).test(place));
  network.until("the block is built", () => proposal() !== undefined);
  const round = Number(proposal()?.split("/")[2]);
  showEvidenceOf(height - AGE);
  for (const byte of [1, 2]) {
    const blockHash = new Uint8Array(32).fill(byte);
    const vote = network.voteOf(3, { type: PREVOTE, height, round, blockHash });
    for (const node of honest) culprit.send(node, { type: "vote", vote });
  }
  network.untilHeight(height + 3);
  expect(network.at(0).node.chain.ejected).toHaveLength(1);
});

it("is convicted although it shows a newer piece at every height, which no block can carry yet", () => {
  const { network, showEvidenceOf } = withCulprit();
  const first = network.at(0).height + 1;
  for (let height = first; height < first + 3; height++) {
    showEvidenceOf(height);
    network.untilHeight(height);
  }
  expect(network.at(0).node.chain.ejected).toHaveLength(1);
});
