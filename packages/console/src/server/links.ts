// Judges the links between members from their responses to getpeerinfo. Pure.

import { listOf } from "@timecoin/sdk/client/rpc-client";
import * as z from "zod";
import { isMissing, type Link, type LinkMatrix } from "../api.ts";

/** A link is silent once a ping has waited this long, and for this many round trips. */
const [MIN_SILENT_MS, SILENT_ROUND_TRIPS] = [3_000, 4];

const Peer = z.object({
  id: z.string(),
  pingMs: z.number().optional(),
  pingWaitMs: z.number().optional(),
});
const Response = z.object({ result: listOf(Peer) });

function judgeLink({ pingMs, pingWaitMs }: z.output<typeof Peer>): Link {
  if (pingWaitMs === undefined) return "unknown";
  if (pingWaitMs > Math.max(MIN_SILENT_MS, SILENT_ROUND_TRIPS * (pingMs ?? 0))) return "silent";
  return pingMs === undefined ? "unknown" : Math.round(10 * pingMs) / 10;
}

/** One member's links to the nodes `nodeIds`. Null if the response is no list of peers. */
export function judgeLinks(response: unknown, nodeIds: readonly string[]): readonly Link[] | null {
  const peers = Response.safeParse(response).data?.result;
  if (peers === undefined) return null;
  const links = new Map(peers.map((peer) => [peer.id, judgeLink(peer)]));
  return nodeIds.map((id) => links.get(id) ?? null);
}

/**
 * Groups the members that have reported. Nodes pass votes on, so a chain of links joins two members. A link counts
 * unless one of its ends misses it.
 */
export function findParts({ names, rows }: Omit<LinkMatrix, "ageMs">): readonly string[][] {
  const reaches = (from: number, to: number): boolean => !isMissing(rows[from]?.[to] ?? null);
  const left = new Set(rows.flatMap((row, index) => (row === null ? [] : [index])));
  const parts: string[][] = [];
  for (const first of left) {
    const part = new Set([first]);
    for (const member of part) {
      left.delete(member);
      for (const other of left)
        if (reaches(member, other) && reaches(other, member)) part.add(other);
    }
    parts.push(names.filter((_, index) => part.has(index)));
  }
  return parts;
}
