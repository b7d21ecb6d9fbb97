// Lets one published interface serve programs that were written for releases with different members.

/* oxlint-disable typescript/no-explicit-any -- The comment below gives the reason. */

/**
 * Members that programs for one release omit, and programs for another release read without checking for undefined.
 * Only an optional `any` allows both. Functions return a subtype with the exact types, such as CompleteHeightReport.
 */
// biome-ignore lint/suspicious/noExplicitAny: every other optional type is read as possibly undefined.
export type VersionedMembers<Name extends string> = { readonly [Member in Name]?: any };
