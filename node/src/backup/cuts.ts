// Records of the blocks that restores have left out (docs/design/backups.md#given-up-blocks). Those blocks stay in the
// bucket and are validly signed, so only such a record keeps the next restore from bringing them back.
// - A record is never replaced or deleted.
// - Its name is all of its content, so that a store which refuses to read old objects cannot hide it.

import { CodedError } from "@timecoin/protocol/types/errors";
import type { BlockPosition } from "@timecoin/sdk/node/backup";
import type { Bucket } from "../adapters/s3/bucket.ts";
import { idPrefixOf, parseId } from "./layout.ts";

const VERSION = "v1";
const POSITION = String.raw`(\d{8}T\d{6}Z-\d{12})`;
const NAME = new RegExp(
  String.raw`^${VERSION}-(\d{6})-(given-up|left-out)-${POSITION}-${POSITION}$`,
);

export interface Cut {
  /** With `given-up`, the validators may sign other blocks at those heights. With `left-out`, that is unknown. */
  readonly kind: "given-up" | "left-out";
  /** The last restored block. */
  readonly after: BlockPosition;
  /** The newest block that the bucket had. The blocks of a chain that continues come later. */
  readonly until: BlockPosition;
}

interface Place {
  readonly bucket: Bucket;
  readonly prefix: string;
}

/** As ids are ordered: by the second, and then by the height. */
export const isBefore = (a: BlockPosition, b: BlockPosition): boolean =>
  idPrefixOf(a) < idPrefixOf(b);

export const isInCut = ({ after, until }: Cut, block: BlockPosition): boolean =>
  isBefore(after, block) && !isBefore(until, block);

/** The newest cut of this kind that has the block. */
export const cutWith = (
  cuts: readonly Cut[],
  kind: Cut["kind"],
  block: BlockPosition,
): Cut | undefined => cuts.findLast((cut) => cut.kind === kind && isInCut(cut, block));

const folderOf = ({ prefix }: Place): string => `${prefix}cuts/`;

const describe = ({ kind, after, until }: Cut): string =>
  `${kind}-${idPrefixOf(after)}${idPrefixOf(until).slice(0, -1)}`;

function positionIn(text: string | undefined): BlockPosition | undefined {
  const facts = parseId(`${text}-${"0".repeat(20)}`);
  return facts && { height: facts.height, blockTime: facts.blockTime };
}

/** The oldest first. @throws CodedError FORMAT_VERSION, and what the bucket does. */
async function allCuts(place: Place): Promise<(Cut & { readonly number: number })[]> {
  const folder = folderOf(place);
  const objects = (await Array.fromAsync(place.bucket.list(folder))).flat();
  return objects.flatMap(({ key }) => {
    const name = key.slice(folder.length);
    if (/^v\d+-/.test(name) && !name.startsWith(`${VERSION}-`))
      throw new CodedError(
        "FORMAT_VERSION",
        `${place.bucket.nameOf(key)} has the format of another release, and this release reads ${VERSION}`,
      );
    const [, number, kind, ...positions] = NAME.exec(name) ?? [];
    const [after, until] = positions.map(positionIn);
    return after && until
      ? { number: Number(number), kind: kind as Cut["kind"], after, until }
      : [];
  });
}

/**
 * The cuts that still hold, the oldest first. A chain that continues from one of a cut's blocks, or from an earlier
 * block, replaces that cut.
 * @throws CodedError FORMAT_VERSION, and what the bucket does.
 */
export async function readCuts(place: Place): Promise<Cut[]> {
  let cuts: Cut[] = [];
  for (const cut of await allCuts(place)) {
    if (cut.kind === "given-up") cuts = cuts.filter(({ until }) => isBefore(until, cut.after));
    cuts.push(cut);
  }
  return cuts;
}

/** Repeating it adds nothing. @throws CodedError FORMAT_VERSION, and what the bucket does. */
export async function recordCut(place: Place, cut: Cut): Promise<void> {
  const last = (await allCuts(place)).at(-1);
  if (last !== undefined && describe(last) === describe(cut)) return;
  const number = String((last?.number ?? 0) + 1).padStart(6, "0");
  const key = `${folderOf(place)}${VERSION}-${number}-${describe(cut)}`;
  await place.bucket.put(key, Buffer.from("\n"), { isCreateOnly: true });
}
