// A planted bug is an edit of the product's source, applied while the source is loaded and never on disk (plant.ts).
// Each edit's text must occur exactly once in its file, so a stale entry fails planted-bugs.test.ts instead of
// planting nothing.

export interface Edit {
  /** Below node/src, or from the root if it begins with packages/. */
  readonly file: string;
  /** Exact text, which is in the file exactly once. */
  readonly find: string;
  readonly replace: string;
}

export interface PlantedBug {
  /** What the program does wrong. */
  readonly name: string;
  /** Several edits are needed if another layer would compensate for the first. */
  readonly edits: readonly Edit[];
  /** With f + 1 faulty, for bugs that a network with at most f of them cannot show. */
  readonly faulty?: "f+1";
  /** Shows only if validators join and leave. */
  readonly members?: true;
  /** Shows only if the rules change. */
  readonly rules?: true;
  /** Shows only in the long runs that judge pay, membership and pace. */
  readonly fair?: true;
  /** Shows only in the runs with pruning, an archive, distance and load. */
  readonly storage?: true;
  /** Shows only if validators vote on members, or owners withdraw them. */
  readonly takeover?: true;
  /** Shows in the runs that measure pauses. */
  readonly pauses?: true;
  /** Shows only if validators have signers. */
  readonly signers?: true;
}

export const edit = (file: string, find: string, replace: string): Edit => ({
  file,
  find,
  replace,
});

export const bug = (name: string, ...edits: readonly Edit[]): PlantedBug => ({ name, edits });

/** A bug that shows only with more than f faulty validators. */
export const beyondF = (planted: PlantedBug): PlantedBug => ({ ...planted, faulty: "f+1" });

/** A bug that shows only if the validator set changes. */
export const ofMembers = (planted: PlantedBug): PlantedBug => ({ ...planted, members: true });

/** A bug that shows only in runs across activations. */
export const ofRules = (planted: PlantedBug): PlantedBug => ({ ...planted, rules: true });

/** A bug that shows only in fair runs. */
export const ofFairness = (planted: PlantedBug): PlantedBug => ({ ...planted, fair: true });

/** A bug that shows in runs with `--pauses`. */
export const ofPauses = (planted: PlantedBug): PlantedBug => ({ ...planted, pauses: true });

/** A bug that shows only in runs with signers. */
export const ofSigners = (planted: PlantedBug): PlantedBug => ({ ...planted, signers: true });

/** A bug that shows only in storage runs. */
export const ofStorage = (planted: PlantedBug): PlantedBug => ({ ...planted, storage: true });

/** A bug that shows only in takeover runs. */
export const ofTakeovers = (planted: PlantedBug): PlantedBug => ({ ...planted, takeover: true });

/** The source with the edit made. */
export function editSource(source: string, { file, find, replace }: Edit): string {
  const parts = source.split(find);
  const [before, after] = parts;
  if (parts.length !== 2 || before === undefined || after === undefined) {
    throw new Error(`${file} has ${parts.length - 1} times what a planted bug replaces:\n${find}`);
  }
  return `${before}${replace}${after}`;
}

/** The location of an edit's file. */
export const sourceUrl = (file: string): URL =>
  new URL(file.startsWith("packages/") ? `../../../${file}` : `../../src/${file}`, import.meta.url);
