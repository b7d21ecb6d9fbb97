/**
 * The name of a copy that `kubectl timecoin rehearse` makes. The name alone marks it, because every metric carries the
 * name, also while no operator runs and after the copy is gone. charts/timecoin-operator/templates/alerts.yaml repeats
 * the pattern.
 */
export const REHEARSAL_PATTERN = "rehearsal-[0-9a-f]{8}";

export const rehearsalName = (uuid: string): string => `rehearsal-${uuid.slice(0, 8)}`;

export const isRehearsal = (network: string): boolean =>
  new RegExp(`^${REHEARSAL_PATTERN}$`).test(network);
