// The two XML documents that the client reads: an error, and a page of a listing. The store is not
// trusted, so neither function throws.

import { parseXml, XmlElement } from "@rgrove/parse-xml";

export interface S3Error {
  readonly code: string;
  readonly message: string;
  /** Where the bucket is, if the request went elsewhere. */
  readonly region: string | undefined;
}

export interface ListedObject {
  readonly key: string;
  readonly sizeBytes: number;
}

export interface ListPage {
  readonly objects: readonly ListedObject[];
  /** With a delimiter: the prefixes that stand for all keys below them. */
  readonly prefixes: readonly string[];
  /** Undefined on the last page. */
  readonly nextToken: string | undefined;
}

/** S3 may send spaces before a document, to keep the connection open. */
function rootOf(body: Buffer, name: string): XmlElement | undefined {
  try {
    const { root } = parseXml(body.toString().trimStart());
    return root?.name === name ? root : undefined;
  } catch {
    return undefined;
  }
}

const childrenOf = ({ children }: XmlElement, name: string): XmlElement[] =>
  children.filter(
    (child): child is XmlElement => child instanceof XmlElement && child.name === name,
  );

const textOf = (element: XmlElement, name: string): string | undefined =>
  childrenOf(element, name)[0]?.text;

/** The other fields of an error may repeat the request's credentials, and are not read. */
export function errorIn(body: Buffer): S3Error | undefined {
  const root = /^\s*(<|$)/.test(body.toString("latin1", 0, 64)) ? rootOf(body, "Error") : undefined;
  if (root === undefined) return undefined;
  const [code = "", message = "", region] = ["Code", "Message", "Region"].map((name) =>
    textOf(root, name),
  );
  return { code, message, region };
}

/** Undefined unless the body is a whole page of ListObjectsV2. */
export function pageIn(body: Buffer): ListPage | undefined {
  const root = rootOf(body, "ListBucketResult");
  if (root === undefined) return undefined;
  const isEncoded = textOf(root, "EncodingType") === "url";
  const keyIn = (element: XmlElement, name: string): string => {
    const key = textOf(element, name) ?? "";
    return isEncoded ? decodedKey(key) : key;
  };
  const objects = childrenOf(root, "Contents").map((contents) => ({
    key: keyIn(contents, "Key"),
    sizeBytes: Number(textOf(contents, "Size")),
  }));
  const prefixes = childrenOf(root, "CommonPrefixes").map((common) => keyIn(common, "Prefix"));
  if (!objects.every(({ sizeBytes }) => Number.isSafeInteger(sizeBytes) && sizeBytes >= 0))
    return undefined;
  const isTruncated = textOf(root, "IsTruncated")?.trim();
  if (isTruncated === "false") return { objects, prefixes, nextToken: undefined };
  const nextToken = textOf(root, "NextContinuationToken") ?? "";
  return isTruncated === "true" && nextToken !== "" ? { objects, prefixes, nextToken } : undefined;
}

/** S3 writes a space as "+". A key that is not UTF-8 is not ours, and stays as it is. */
function decodedKey(key: string): string {
  try {
    return decodeURIComponent(key.replaceAll("+", " "));
  } catch {
    return key;
  }
}
