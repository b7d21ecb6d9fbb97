// Released programs and charts name pages of the manual by path. If such a page has moved, a short page at the old
// path links to the new one. It has a heading for each old anchor, so that links to sections work too.

import { dirname, relative } from "node:path/posix";
import { pageHead } from "./markdown.ts";

/**
 * From the old path to the current path, both below `docs`. An old anchor has its own row, beside the row of its page.
 * Only links in fixtures/released-doc-links.txt need a row.
 */
const MOVES: Readonly<Record<string, string>> = {
  "chaos.md": "guides/testing/faults.md",
  "chaos/alerts.md": "guides/testing/alerts.md",
  "chaos/faults.md": "guides/testing/faults.md",
  "develop/payments.md": "guides/applications/payments.md",
  "develop/payments.md#if-the-store-fails": "guides/applications/payments.md#if-the-store-fails",
  "operations/backup.md": "guides/kubernetes/backup.md",
  "operations/backup.md#all-claims-are-lost": "incidents/restore-all-members.md",
  "operations/backup.md#restore-a-member": "incidents/restore-member.md",
  "operations/busy-network.md": "guides/applications/busy-network.md",
  "operations/configure.md": "guides/kubernetes/configure.md",
  "operations/console.md": "guides/production/console.md",
  "operations/consortium-founding.md": "guides/consortium/consortium-founding.md",
  "operations/consortium-founding.md#begin-again":
    "guides/consortium/consortium-founding.md#begin-again",
  "operations/consortium-tutorial.md": "guides/consortium/consortium-tutorial.md",
  "operations/drain.md": "guides/kubernetes/drain.md",
  "operations/gitops.md": "guides/kubernetes/gitops.md",
  "operations/install.md": "start/install.md",
  "operations/migrating.md": "guides/standalone/migrating.md",
  "operations/recovery.md": "incidents/recovery.md",
  "operations/recovery.md#a-claim-that-has-lost-its-volume": "incidents/pvc-lost.md",
  "operations/recovery.md#a-claim-that-is-gone": "incidents/pvc-gone.md",
  "operations/recovery.md#begin-again": "incidents/begin-again.md",
  "operations/recovery.md#the-quorum-is-lost": "incidents/recover-quorum.md",
  "operations/restore.md": "incidents/restore.md",
  "operations/restore.md#restore-the-chain": "incidents/restore-from-files.md#3-restore-the-chain",
  "operations/rules.md": "guides/standalone/rules.md",
  "operations/storage.md": "guides/kubernetes/storage.md",
  "operations/storage.md#if-a-move-fails": "guides/kubernetes/move-member.md#if-a-move-fails",
  "operations/storage.md#if-the-last-archive-is-lost":
    "guides/kubernetes/retention.md#if-the-last-archive-is-lost",
  "operations/upgrading.md": "guides/kubernetes/upgrading.md",
};

interface ForwardingPage {
  /** From the repository's root. */
  readonly path: string;
  readonly text: string;
}

/** The anchor "begin-again" belongs to the heading "Begin again". */
const headingOf = (anchor: string): string =>
  anchor.charAt(0).toUpperCase() + anchor.slice(1).replaceAll("-", " ");

function forwardingPage(oldPage: string, newPage: string): ForwardingPage {
  const linkTo = (target: string): string =>
    `Go to [docs/${target}](${relative(dirname(oldPage), target)}).\n`;
  const sections = Object.entries(MOVES).flatMap(([oldLink, newLink]) => {
    const [page, anchor] = oldLink.split("#");
    if (page !== oldPage || anchor === undefined) return [];
    return [`## ${headingOf(anchor)}\n${linkTo(newLink)}`];
  });
  const source = "scripts/generators/forwarding-pages.ts";
  const head = pageHead("This page has moved", source, linkTo(newPage));
  return { path: `docs/${oldPage}`, text: [head, ...sections].join("\n") };
}

export const FORWARDING_PAGES: readonly ForwardingPage[] = Object.entries(MOVES)
  .filter(([oldLink]) => !oldLink.includes("#"))
  .map(([oldPage, newPage]) => forwardingPage(oldPage, newPage));
