/** What a task must know beside the facts of its network: of its backup's claim, and of the chain. Nothing is written. */
import { ask } from "@timecoin/node/rpc-client";
import { z } from "zod";
import type { TimeCoinTask } from "../api/task/task.ts";
import { MEMBER_LABEL } from "../desired/labels.ts";
import { KINDS } from "../kube/kinds.ts";
import type { KubeObject } from "../kube/types.ts";
import type { ListedValidator } from "../plan/membership.ts";
import type { Gathered } from "../reconcile/gather/gather.ts";
import { answerOrNothing } from "../reconcile/gather/validator-list.ts";
import type { ReconcileOptions } from "../reconcile/options.ts";
import { readIfThere } from "../reconcile/read-if-there.ts";

export interface Findings {
  /** The claim that spec.backup names. */
  readonly backup?: "Missing" | "Usable" | "OfMember";
  /** The chain's entry of the member; absent while it is not known. */
  readonly listed?: ListedValidator | undefined;
  /** Whether another member has every block from the first on. */
  readonly othersHaveAllBlocks?: boolean;
}

export async function findingsOf(
  options: ReconcileOptions,
  gathered: Gathered,
  { spec, namespace, status }: TimeCoinTask,
): Promise<Findings> {
  const { action, member = "", backup } = spec;
  if (action === "RotateKey") return { listed: listedOf(options, gathered, member) };
  const kind = KINDS.PersistentVolumeClaim;
  const claim =
    backup && (await readIfThere(options.http, { kind, namespace, name: backup.claimName }));
  const asksPeers = action === "Restore" && backup === undefined && status.startTime === undefined;
  return {
    ...(backup === undefined ? {} : { backup: backupOf(claim) }),
    ...(asksPeers
      ? { othersHaveAllBlocks: await hasFirstBlockBeside(options, gathered, member) }
      : {}),
  };
}

function backupOf(claim: KubeObject | undefined): NonNullable<Findings["backup"]> {
  if (claim === undefined || claim.metadata.deletionTimestamp !== undefined) return "Missing";
  return claim.metadata.labels?.[MEMBER_LABEL] === undefined ? "Usable" : "OfMember";
}

function listedOf(
  { collector }: ReconcileOptions,
  { key, facts: { genesis } }: Gathered,
  member: string,
) {
  const list = collector.listOf(key);
  if (genesis.state !== "Present" || list?.genesisHash !== genesis.genesis.hash) return undefined;
  const own = genesis.genesis.roster.validators.find(({ name }) => name === member)?.publicKey;
  if (own === undefined) return undefined;
  return list.members.find(({ publicKey, formerKey }) => publicKey === own || formerKey === own);
}

async function hasFirstBlockBeside(
  { collector }: ReconcileOptions,
  { key }: Gathered,
  subject: string,
): Promise<boolean> {
  const hashes = [...collector.clientsOf(key)]
    .filter(([name]) => name !== subject)
    .map(([, client]) => answerOrNothing(ask(client, "getblockhash", { height: 1 }, z.string())));
  return (await Promise.all(hashes)).some((hash) => hash !== undefined);
}
