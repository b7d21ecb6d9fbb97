// The XML documents that the client reads: errors, a page of a listing, and credentials from STS. The servers are not
// trusted, so no function throws.

import { parseXml, XmlElement } from "@rgrove/parse-xml";

export interface S3Error {
  readonly code: string;
  readonly message: string;
  /** Where the bucket is, if the request went elsewhere. */
  readonly region: string | undefined;
}

export interface IssuedCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string;
  readonly expiresAtMs: number;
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
  return root && errorOf(root);
}

function errorOf(element: XmlElement): S3Error {
  const [code = "", message = "", region] = ["Code", "Message", "Region"].map((name) =>
    textOf(element, name),
  );
  return { code, message, region };
}

/** A store that is also its own STS may send the error document of S3. */
export function stsErrorIn(body: Buffer): S3Error | undefined {
  const root = rootOf(body, "ErrorResponse");
  const [element] = root === undefined ? [] : childrenOf(root, "Error");
  return element === undefined ? errorIn(body) : errorOf(element);
}

/** Undefined unless the body has whole credentials that fit into headers. */
export function sessionIn(body: Buffer): IssuedCredentials | undefined {
  const element = ["AssumeRoleWithWebIdentityResult", "Credentials"].reduce(
    (parent, name) => parent && childrenOf(parent, name)[0],
    rootOf(body, "AssumeRoleWithWebIdentityResponse"),
  );
  if (element === undefined) return undefined;
  const names = ["AccessKeyId", "SecretAccessKey", "SessionToken", "Expiration"];
  const values = names.map((name) => textOf(element, name)?.trim() ?? "");
  const [accessKeyId = "", secretAccessKey = "", sessionToken = "", expiration = ""] = values;
  const expiresAtMs = Date.parse(expiration);
  if (Number.isNaN(expiresAtMs) || !values.every((value) => /^[!-~]+$/.test(value)))
    return undefined;
  return { accessKeyId, secretAccessKey, sessionToken, expiresAtMs };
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
