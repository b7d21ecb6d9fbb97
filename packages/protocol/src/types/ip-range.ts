// IP addresses and ranges ("10.1.2.0/24", "2001:db8::/64"), for limits, bans and address buckets. An IPv4-mapped
// address (::ffff:10.0.0.1) counts as IPv4. A range has one canonical text, so texts can be compared.

export interface IpRange {
  /** 4 or 16 bytes; the bits after the prefix are zero. */
  readonly bytes: readonly number[];
  readonly prefixBits: number;
  /** The canonical text. A single address has no prefix length. */
  readonly text: string;
}

/** Istio's sidecar hands over every inbound connection from one of these, whoever the client is. */
export const SIDECAR_ADDRESSES: readonly string[] = ["127.0.0.6", "::6"];

const IPV4_BITS = 32;
const IPV6_GROUPS = 8;

/** The 4 or 16 bytes of an address; undefined if the text is invalid. A zone (%eth0) is dropped. */
export function parseIp(text: string): readonly number[] | undefined {
  const plain = text.replace(/%.*$/, "");
  if (!plain.includes(":")) return parseIpv4(plain);
  const bytes = parseIpv6(plain);
  const isMapped = bytes?.slice(0, 10).every((byte) => byte === 0) === true;
  return isMapped && bytes[10] === 0xff && bytes[11] === 0xff ? bytes.slice(12) : bytes;
}

/** Parses "address" or "address/bits"; undefined if it is neither. Bits after the prefix are cleared. */
export function parseIpRange(text: string): IpRange | undefined {
  const match = /^([^/]+)(?:\/([0-9]{1,3}))?$/.exec(text);
  const bytes = parseIp(match?.[1] ?? "");
  if (bytes === undefined) return undefined;
  const prefixBits = match?.[2] === undefined ? bytes.length * 8 : Number(match[2]);
  return prefixBits > bytes.length * 8 ? undefined : rangeOf(bytes, prefixBits);
}

/** The range of the given width around an address. */
export function rangeOf(address: readonly number[], prefixBits: number): IpRange {
  const bytes = address.map((byte, i) => byte & maskOf(prefixBits - 8 * i));
  const isSingle = prefixBits === bytes.length * 8;
  const text = isSingle ? formatIp(bytes) : `${formatIp(bytes)}/${prefixBits}`;
  return { bytes, prefixBits, text };
}

export function isInRange(address: readonly number[], range: IpRange): boolean {
  if (address.length !== range.bytes.length) return false;
  return range.bytes.every(
    (byte, i) => ((address[i] ?? 0) & maskOf(range.prefixBits - 8 * i)) === byte,
  );
}

/** The bits of one byte that belong to a prefix of which `bits` are left. */
const maskOf = (bits: number): number => (0xff00 >> Math.max(0, Math.min(8, bits))) & 0xff;

function parseIpv4(text: string): readonly number[] | undefined {
  const parts = text.split(".");
  const isSound = parts.length === 4 && parts.every((part) => /^(0|[1-9][0-9]{0,2})$/.test(part));
  const bytes = parts.map(Number);
  return isSound && bytes.every((byte) => byte <= 255) ? bytes : undefined;
}

/**
 * The text of RFC 5952: groups in lower case, and "::" for the longest run of zeros. The URL parser reads and writes
 * exactly that, in Node and in browsers. Undefined if the text is invalid.
 */
const normalizeIpv6 = (text: string): string | undefined =>
  /^[0-9a-f:.]+$/i.test(text) ? URL.parse(`http://[${text}]`)?.hostname.slice(1, -1) : undefined;

function parseIpv6(text: string): readonly number[] | undefined {
  const [head, tail = []] = normalizeIpv6(text)?.split("::").map(parseGroups) ?? [];
  if (head === undefined) return undefined;
  const zeros = Array<number>(IPV6_GROUPS - head.length - tail.length).fill(0);
  return [...head, ...zeros, ...tail].flatMap((group) => [group >> 8, group & 0xff]);
}

const parseGroups = (text: string): readonly number[] =>
  text === "" ? [] : text.split(":").map((group) => Number.parseInt(group, 16));

function formatIp(bytes: readonly number[]): string {
  if (bytes.length * 8 === IPV4_BITS) return bytes.join(".");
  const text = Array.from({ length: IPV6_GROUPS }, (_, i) =>
    (((bytes[2 * i] ?? 0) << 8) | (bytes[2 * i + 1] ?? 0)).toString(16),
  ).join(":");
  return normalizeIpv6(text) ?? text;
}
