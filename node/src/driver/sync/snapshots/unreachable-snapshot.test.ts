// The first choice is a snapshot that is old or made up, and a good one is offered too, or a moment later.

import { describe, expect, it } from "vitest";
import {
  expectRestored,
  honest,
  JoiningWorld,
  type Responder,
  states,
  TOP,
} from "../../../../test/joining-world.ts";

import { TrustedLinks } from "./trusted-links.ts";

const TRUSTED = 50;
const PRUNED = { height: TOP, baseHeight: 30 };
const BEHIND = { height: 25, baseHeight: 1 };

/** Keeps only the snapshot of 40. */
const pruning: Responder = (asked) =>
  asked.type === "getSnapshot" && asked.maxHeight < 40
    ? { type: "snapshot", requestId: asked.requestId, manifest: undefined }
    : honest(asked);

/** Offers a made-up snapshot of height 1, and has no block. */
const madeUp: Responder = (asked) => {
  const manifest = states.get(20)?.manifest;
  return asked.type === "getSnapshot" && manifest !== undefined
    ? { type: "snapshot", requestId: asked.requestId, manifest: { ...manifest, height: 1 } }
    : undefined;
};

const old: Responder = (asked) =>
  asked.type === "getSnapshot" ? honest({ ...asked, maxHeight: 20 }) : undefined;

describe.each([
  ["made up", madeUp],
  ["old", old],
])("a first offer that is %s", (_, first) => {
  it.each([100, 5_000])("gives way to a validator that links %i ms later", (laterMs) => {
    const world = new JoiningWorld(TRUSTED);
    world.join("first", first, BEHIND);
    world.run(laterMs);
    world.join("validator", pruning, PRUNED);
    world.run(5_000);
    expectRestored(world, 40);
  });

  it("is not chosen before a full node that links a moment later has responded", () => {
    const world = new JoiningWorld(TRUSTED);
    world.join("first", first, BEHIND);
    world.run(100);
    world.join("full", pruning, PRUNED);
    world.run(5_000);
    expectRestored(world, 40);
  });

  it.each([
    ["stays", false],
    ["leaves", true],
  ])("is given up when its blocks do not come, if a validator made it and %s", (_how, leaves) => {
    const world = new JoiningWorld(TRUSTED);
    world.join("validator", first, BEHIND);
    world.join("full", pruning, PRUNED);
    world.run(1_000);
    if (leaves) world.leave("validator");
    world.run(40_000);
    expectRestored(world, 40);
  });

  it("of a founder that has left gives way to a present validator, although all blocks are kept", () => {
    const world = new JoiningWorld(TRUSTED);
    world.join("departed", first, BEHIND);
    world.join("joined", honest);
    world.run(5_000);
    expectRestored(world, 40);
  });
});

it("the present validators are those of the trusted header, also once blocks below it are linked", () => {
  const response = honest({
    type: "getBlocks",
    request: { requestId: 1, fromHeight: TRUSTED - 1, count: 2 },
  });
  const blocks = response?.type === "blocks" ? response.blocks : [];
  const hash = blocks[1]?.certificate.blockHash ?? new Uint8Array();
  const links = new TrustedLinks({
    trust: { height: TRUSTED, hash },
    snapshotHeight: 40,
    keepBlocks: 1,
  });
  expect(links.take(blocks).kind).toBe("linked");
  expect(links.trustedHeader?.height).toBe(TRUSTED);
});
