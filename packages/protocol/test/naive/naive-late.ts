// Late precommits in the naive ledger (naive-ledger.ts). It keeps who has been counted for every height, and derives
// the uncounted validators from that. Shares only types with src/ledger.

import type { LatePrecommit } from "../../src/types/chain.ts";
import { bitList, container, little, sha, tag } from "./naive-bytes.ts";

/** The leaf of the evidence root. */
export const naiveLateId = ({ height, round, validatorIndex, signature }: LatePrecommit): Buffer =>
  sha(
    tag("TIME/late/1"),
    little(height, 8),
    little(round, 4),
    little(validatorIndex, 2),
    signature,
  );

export interface Uncounted {
  readonly height: number;
  /** By validator index. */
  readonly missing: readonly boolean[];
}

export class NaiveLate {
  /** The certificates that blocks of version 2 have carried. */
  readonly #certificates: readonly Uncounted[];
  readonly #carried: readonly LatePrecommit[];

  constructor(certificates: readonly Uncounted[] = [], carried: readonly LatePrecommit[] = []) {
    this.#certificates = certificates;
    this.#carried = carried;
  }

  /** After a block of version 2. */
  with(certificate: Uncounted, late: readonly LatePrecommit[]): NaiveLate {
    return new NaiveLate([...this.#certificates, certificate], [...this.#carried, ...late]);
  }

  /** After the block of `height`. */
  uncounted(height: number): Uncounted[] {
    const isCarried = (at: number, index: number): boolean =>
      this.#carried.some((one) => one.height === at && one.validatorIndex === index);
    return this.#certificates
      .filter((one) => one.height >= height - 19)
      .map((one) => ({
        height: one.height,
        missing: one.missing.map((isMissing, i) => isMissing && !isCarried(one.height, i)),
      }))
      .filter(({ missing }) => missing.includes(true));
  }

  bytes(height: number): Buffer {
    const entries = this.uncounted(height).map((one) =>
      container(little(one.height, 8), [bitList(one.missing)]),
    );
    return container(...entries.map((one) => [one] as const));
  }

  /** Why the block of `height` may not carry these, apart from their signatures. */
  fault(late: readonly LatePrecommit[], height: number): string | undefined {
    if (late.length === 0 || late.length > 256) return "late count";
    const uncounted = this.uncounted(height - 1);
    let last = -1;
    for (const { height: at, validatorIndex } of late) {
      const position = at * 65_536 + validatorIndex;
      if (position <= last) return "late order";
      last = position;
      if (uncounted.find((one) => one.height === at)?.missing[validatorIndex] !== true)
        return "late but not uncounted";
    }
    return undefined;
  }
}
