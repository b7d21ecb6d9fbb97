// The kinds of Byzantine validator. behaviours.ts implements them, and README.md describes them. Twins and amnesia
// alter no message: they are two processes with one key, and a machine that forgets what it signed.

export const CULPRIT_KINDS = [
  "silent",
  "quitter",
  "withholder",
  "hider",
  "nilVoter",
  "doubleVoter",
  "lateVoter",
  "equivocator",
  "staleProposer",
  "reviver",
  "badProposer",
  "unjustified",
  "usurper",
  "delayer",
  "fuzzer",
  "forger",
  "certifier",
  "runaway",
  "liar",
  "impostor",
  "swapper",
  "accuser",
  "confessor",
  "censor",
  "flooder",
  "idler",
  "splitter",
  "twins",
  "amnesia",
] as const;

/** Extra behaviours that any culprit may show. They are rare, so that its own kind dominates. */
export const SIDELINES = [
  "forger",
  "certifier",
  "impostor",
  "swapper",
  "accuser",
  "confessor",
  "runaway",
  "badProposer",
  "reviver",
  "unjustified",
  "usurper",
  "liar",
] as const satisfies readonly (typeof CULPRIT_KINDS)[number][];

/**
 * A plotter is an equivocator whose two blocks all plotters vote for, each for its side. Colluders equivocate
 * together to make rounds fail, and a truncator withholds the end of its block. No seed draws these two. The last five
 * act only in fair runs (unfair.ts).
 */
export type CulpritKind =
  | (typeof CULPRIT_KINDS)[number]
  | "plotter"
  | "colluder"
  | "truncator"
  | "starver"
  | "hurrier"
  | "lurer"
  | "spoiler"
  | "staller";
