/**
 * Quorum arithmetic: one validator, one vote. A decision needs more than two thirds, so n validators tolerate f faults.
 * The reserve is how many further faults the chain must tolerate during a planned disruption.
 */

/** Votes that decide a block. */
export const quorumOf = (validators: number) => Math.floor((2 * validators) / 3) + 1;

/** Faulty validators that the others outvote. */
export const toleratedFaults = (validators: number) =>
  Math.max(0, Math.floor((validators - 1) / 3));

/** The wanted reserve, capped at what is possible while one validator is stopped. Below seven validators it is 0. */
export const reserveOf = (validators: number, wanted = 1) =>
  Math.max(0, Math.min(wanted, validators - 1 - quorumOf(validators)));

/** Others that must sign while one is stopped on purpose. */
export const neededBeside = (validators: number, reserve?: number) =>
  quorumOf(validators) + reserveOf(validators, reserve);

/** Whether any planned stop can ever be allowed in a network of this size. */
export const canEverStopOne = (validators: number) => neededBeside(validators) <= validators - 1;
