import { verifySignature } from "@timecoin/protocol/crypto/verify/verify";
import { genesisState } from "@timecoin/protocol/genesis/ledger-start";
import type { CertifiedBlock } from "@timecoin/protocol/types/chain";
import { expect, it } from "vitest";
import { DriverNetwork } from "../../../../test/driver-network.ts";
import { refuseFirstBlock } from "./first-block.ts";

const network = new DriverNetwork({ validators: 4 });
network.start();
network.untilHeight(2);
const [first, second] = [1, 2].map((height) => network.at(0).store.block(height)) as [
  CertifiedBlock,
  CertifiedBlock,
];
const { genesis, genesisHash } = network;
const refusalOf = (certified: CertifiedBlock) =>
  refuseFirstBlock(certified, genesisState(genesis, genesisHash).head, {
    genesisHash,
    verify: verifySignature,
  });

it("takes the first block of the chain, and nothing that somebody made up", () => {
  const { block, certificate } = first;
  const header = { ...block.header, timestampMs: block.header.timestampMs + 1 };
  const [one = new Uint8Array(64), ...rest] = certificate.signatures;
  const signatures = [one.map((byte) => byte ^ 1), ...rest];
  expect([
    refusalOf(first),
    refusalOf(second),
    refusalOf({
      certificate,
      block: { ...block, header: { ...header, parentHash: new Uint8Array(32) } },
    }),
    refusalOf({ certificate, block: { ...block, header } }),
    refusalOf({ certificate: { ...certificate, signatures }, block }),
  ]).toEqual([
    undefined,
    "it is block 2",
    "it is of another genesis",
    "its certificate is of another block",
    `signature of validator ${certificate.signers.indexOf(true)}`,
  ]);
});
