/** Reports validators that sign with a retired key again, because the backup is older than their key rotation. */
import { named } from "../../../api/wording.ts";
import { withNextKey } from "../../../desired/names.ts";
import { type RestoreReport, restoreReport } from "../../../plan/backup/restore-report.ts";
import { isVoter } from "../../../plan/facts.ts";
import { othersOf } from "../../../plan/keys/external-validators.ts";
import type { NetworkView } from "../../shared/build.ts";
import type { NetworkObject, ReconcileOptions } from "../../shared/options.ts";

/** The Secret of the next key is the only trace of such a rotation. */
export async function withUndoneRotations(
  { custody, events }: ReconcileOptions,
  { facts }: NetworkView,
  object: NetworkObject,
  report: RestoreReport,
): Promise<RestoreReport> {
  const names: string[] = [];
  for (const { member, isKeyCurrent } of facts.members.filter(isVoter)) {
    // A chain that partners have continued still has the rotation.
    if (othersOf(facts) > 0 && isKeyCurrent !== true) continue;
    const next = await custody.identityOf(facts.network, withNextKey(member));
    if (next.state === "Present") names.push(member.name);
  }
  if (names.length === 0) return report;
  const { name, namespace } = facts.network;
  const note = `The restore has undone a key rotation: ${named(names, "has", "have")} a Secret with a newer key than the chain knows. Repeat the rotation with kubectl timecoin rotate-key ${name} ${names.length === 1 ? names[0] : "MEMBER"} -n ${namespace}`;
  events.record({
    regarding: object,
    type: "Warning",
    reason: "RotationUndone",
    action: "Restore",
    note,
  });
  return restoreReport(facts, "Restored", { message: `${report.message}. ${note}` });
}
