// What a peer of protocol version 3 can read. It treats any other frame as a violation.

/** First and last type byte of each range: consensus, sync, transactions, housekeeping. */
const TYPE_BYTES = [
  [0x10, 0x1a],
  [0x20, 0x26],
  [0x30, 0x32],
  [0x40, 0x42],
] as const;

export const isOfVersion3 = (frame: Uint8Array): boolean => {
  const type = frame[0] ?? 0;
  return TYPE_BYTES.some(([first, last]) => type >= first && type <= last);
};
