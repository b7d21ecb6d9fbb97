/** The flags by which the operator tells a node without blocks what to trust (docs/adr/0062). */

export interface Trust {
  /** HEIGHT:HASH; undefined where the operator knows no block of this chain. */
  readonly block: string | undefined;
  readonly bySnapshot: boolean;
  /** The node has refused its start. Only then is it known to have the flags that follow. */
  readonly isVouched: boolean;
}

/** The operator knows no newer block, however old this one is: the chain may have stood still. */
export const VOUCH_FLAG = "--old-trust";

export function trustFlags(trust: Trust | undefined): readonly string[] {
  if (trust === undefined) return [];
  const { block, bySnapshot, isVouched } = trust;
  return [
    ...(block === undefined ? [] : ["--trust", block]),
    ...(isVouched ? [VOUCH_FLAG, `--sync-start-from=${bySnapshot ? "Snapshot" : "Genesis"}`] : []),
  ];
}

const isTrustFlag = (arg: unknown): boolean => arg === "--trust" || arg === VOUCH_FLAG;

export const hasTrust = (args: unknown): args is unknown[] =>
  Array.isArray(args) && args.some(isTrustFlag);

/** These flags come last. A first start may have `--init` before them, which goes with them. */
export const withoutTrust = (args: unknown): unknown =>
  hasTrust(args)
    ? args.slice(0, args.findIndex(isTrustFlag)).filter((arg) => arg !== "--init")
    : args;
