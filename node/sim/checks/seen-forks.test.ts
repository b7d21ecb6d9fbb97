// The check detects a node that decides despite two commits.

import { voteSignBytes } from "@timecoin/protocol/codec/sign-bytes";
import type { Certificate } from "@timecoin/protocol/types/chain";
import { expect, it } from "vitest";
import { chainOf, keyOf } from "../world/chain.ts";
import { SeenForks } from "./seen-forks.ts";

const HEIGHT = 5;
const NOW_MS = 100;
const chain = chainOf(4);
const machine = { options: { index: 0 }, haltMarker: undefined };

const precommitFor = (fill: number) =>
  ({ type: 2, height: HEIGHT, round: 0, blockHash: new Uint8Array(32).fill(fill) }) as const;
const signed = (index: number, fill: number): Uint8Array =>
  keyOf(chain, index).sign(voteSignBytes(chain.genesisHash, precommitFor(fill)));

const commitOf = (fill: number, signers: readonly number[] = [0, 1, 2]): Certificate => ({
  ...precommitFor(fill),
  signers: chain.set.map((_, index) => signers.includes(index)),
  signatures: signers.map((index) => signed(index, fill)),
});

type Delivery = (forks: SeenForks) => void;

const certificates =
  (nowMs: number, ...shown: readonly Certificate[]): Delivery =>
  (forks) => {
    for (const certificate of shown)
      forks.receives(
        machine,
        { type: "certificate", certificate },
        { height: HEIGHT, round: 0, nowMs },
      );
  };

const votes =
  (fill: number, voters: readonly number[]): Delivery =>
  (forks) => {
    for (const validatorIndex of voters) {
      const vote = {
        ...precommitFor(fill),
        validatorIndex,
        signature: signed(validatorIndex, fill),
      };
      forks.receives(machine, { type: "vote", vote }, { height: HEIGHT, round: 0, nowMs: 0 });
    }
  };

function violationsOf(acts: readonly Delivery[], haltMarker?: object): readonly string[] {
  const reported: string[] = [];
  const { genesisHash, set } = chain;
  const report = (what: string) => reported.push(what);
  const forks = new SeenForks({ genesisHash, setAt: () => set, report });
  for (const act of acts) act(forks);
  const observed = haltMarker === undefined ? machine : Object.assign(machine, { haltMarker });
  forks.decides(observed, HEIGHT, NOW_MS);
  return reported;
}

const VIOLATION = ["conflict: validator 0 was shown two commits at 5, and decides"];

it.each<[string, readonly Delivery[]]>([
  ["by certificates", [certificates(0, commitOf(1), commitOf(2))]],
  ["by votes and a certificate", [votes(1, [1, 2, 3]), certificates(0, commitOf(2))]],
])("does not decide after it has received two commits: %s", (_name, acts) => {
  expect(violationsOf(acts)).toEqual(VIOLATION);
});

it.each<[string, readonly Delivery[]]>([
  ["it receives one commit twice", [certificates(0, commitOf(1), commitOf(1))]],
  ["one commit lacks a quorum", [certificates(0, commitOf(1), commitOf(2, [0, 1]))]],
  ["one commit is for nil", [certificates(0, commitOf(1), commitOf(0))]],
  ["a voter had voted for the other", [certificates(0, commitOf(1)), votes(2, [1, 2, 3])]],
  ["it was decided already", [certificates(0, commitOf(1)), certificates(NOW_MS, commitOf(2))]],
  ["it has restarted since", [certificates(0, commitOf(1), commitOf(2)), (f) => f.starts(machine)]],
])("may decide if %s", (_name, acts) => {
  expect(violationsOf(acts)).toEqual([]);
});

it("is not reported if it has halted", () => {
  expect(violationsOf([certificates(0, commitOf(1), commitOf(2))], {})).toEqual([]);
});
