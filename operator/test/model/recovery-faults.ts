/** The faults of operator.recovery. An outage ends by itself, and a loss is permanent. */

import { STATEMENT } from "../../src/api/backup-spec.ts";
import { rfc3339 } from "../../src/api/rfc3339.ts";
import { rotateAsThief } from "../joint-chain.ts";
import { imageWith, pick, TAGS } from "./recovery-features.ts";
import { validatorKeysIn } from "./recovery-judge.ts";
import { createBucketSecret, isAccepted, MINUTE_MS, type RecoveryRun } from "./recovery-run.ts";
import { restoreKeys } from "./recovery-steps.ts";

/** `member` is drawn at random, and not every fault uses it. */
type Fault = (run: RecoveryRun, member: string) => Promise<unknown> | void;

function lose({ world, judge }: RecoveryRun, names: string): void {
  const pattern = new RegExp(`^${names}$`);
  world.lose(({ metadata }) => pattern.test(metadata.name ?? ""));
  judge.acceptLosses();
}

/** The last object, which the first command of a restore reads, or an earlier one, which only its check reads. */
function damageShippedObject({ world, random }: RecoveryRun): void {
  const { timelines } = world.kubelet.commands.bucket.shipped;
  const object = timelines.at(-1)?.objects.at(-1 - random.below(2));
  if (object !== undefined) object.isDamaged = true;
}

/** Seconds, or longer than the peers' retention, or longer than the operator's bound. */
const outage = (run: RecoveryRun): Promise<boolean> =>
  run.runFor(pick(run.random, [0.2, 0.2, 4, 4, 11]) * MINUTE_MS);

export const FAULTS = {
  crashOperator: (run) => run.world.bench.restart(),
  deletePod: (run, member) => lose(run, `demo-${member}-0`),
  loseClaim: (run, member) => lose(run, `demo-${member}-data`),
  loseTwoClaims: (run) => lose(run, "demo-val-[01]-data"),
  loseValidatorClaims: (run) => lose(run, "demo-val-\\d+-data"),
  loseSignerClaim: (run, member) => lose(run, `demo-${member}-signer(-0)?`),
  deleteKeySecret: (run, member) => lose(run, `demo-${member}-keys(-\\d+)?`),
  loseVolume(run, member) {
    const { bench } = run.world;
    const name = `demo-${member}-data`;
    if (bench.object("PersistentVolumeClaim", name) === undefined) return;
    bench.change("PersistentVolumeClaim", name, (pvc) => ({ ...pvc, status: { phase: "Lost" } }));
    lose(run, `demo-${member}-0`);
  },
  corruptStore(run, member) {
    const volume = run.world.kubelet.volumeOf(`demo-${member}-data`);
    if (volume === undefined || volume.copies.size === 0) return;
    volume.isCorrupt = true;
    volume.copies.clear();
    lose(run, `demo-${member}-0`);
  },
  async workerOutage(run, member) {
    run.world.kubelet.unschedulable.add(`demo-${member}-0`);
    lose(run, `demo-${member}-0`);
    await outage(run);
    run.world.kubelet.unschedulable.clear();
  },
  async sealVault(run) {
    if (run.features.signers !== "vault") return;
    run.world.bench.cluster.signers.isSealed = true;
    await outage(run);
    run.world.bench.cluster.signers.isSealed = false;
  },
  async bucketOutage(run) {
    const { failing } = run.world.kubelet.commands.bucket;
    for (const command of ["create", "ship", "store-keys", "genesis", "check", "restore", "mark"])
      failing.set(command, "BUCKET_UNREACHABLE");
    await run.runFor(15_000);
    failing.clear();
  },
} satisfies Record<string, Fault>;

const validatorFor = (member: string): string => (member.startsWith("val-") ? member : "val-0");

function loseKey(run: RecoveryRun, member: string): void {
  const validator = validatorFor(member);
  run.keys.destroy(new RegExp(`^demo-${validator}-keys`));
  lose(run, `demo-${validator}-(keys(-\\d+)?|0|signer-0)`);
}

/** An expiry rule empties a part of the bucket, or all of it. */
export async function expireObjects(run: RecoveryRun): Promise<void> {
  const { bucket } = run.world.kubelet.commands;
  run.note(`the bucket loses ${run.features.expiry}`);
  bucket.keys.files = [];
  if (run.features.expiry === "everything") {
    bucket.stored = [];
    bucket.shipped.timelines.length = 0;
  }
  run.hasUnnoticedLoss = true;
  await run.keys.readBucket(run.judge.chain);
  run.judge.acceptLosses();
}

function outdateManifest({ world }: RecoveryRun): void {
  const { validators = { replicas: 0 } } = world.spec;
  world.commit({
    validators: { ...validators, replicas: Math.max(1, validators.replicas - 1) },
    image: imageWith(TAGS.older),
  });
}

/** The faults and tasks that a feature asks for. */
export const FEATURE_EVENTS = {
  move: (run, member) => void run.createTask({ action: "Move", member, move: { size: "20Gi" } }),
  loseKey,
  loseKeyAndTreasury(run, member) {
    loseKey(run, member);
    run.keys.destroy(/^demo-treasury$/);
    lose(run, "demo-treasury");
  },
  /** The thief rotates the key, and runs no node. */
  async stealKey({ world, judge: { chain }, saved }, member) {
    const keys = [...saved]
      .filter(([name]) => name.startsWith(`demo-${validatorFor(member)}-keys`))
      .flatMap(([, secret]) => validatorKeysIn(secret));
    const key = world.nodes.signingKeyOf(keys.find((each) => chain.newest.voters.has(each)));
    if (key !== undefined) await isAccepted(rotateAsThief(chain.ledgerAt(chain.newest), key));
  },
  /** The user then follows docs/incidents/restore.md, and may leave out the keys or the statement. */
  async loseNamespace(run) {
    const { world, random, judge } = run;
    lose(run, ".*");
    if (run.features.shipping === "damaged") damageShippedObject(run);
    if (random.chance(500)) world.bench.restart();
    await world.runNodes(pick(random, [10, 240]), () => false);
    run.backUpPartner();
    judge.acceptLosses();
    await world.runNodes(2, () => false);
    if (run.features.manifest === "outdated") outdateManifest(run);
    const hasStatement = random.chance(800);
    if (hasStatement) world.nodes.forgive(judge.top.height);
    const requestedAt = rfc3339(Date.now());
    world.commit({ restore: { requestedAt, ...(hasStatement && { statement: STATEMENT }) } });
    createBucketSecret(world);
    if (random.chance(800)) restoreKeys(run);
    world.applyFromGit();
    await world.runNodes(2, () => false);
    if (random.chance(500)) run.backUpPartner();
    if (run.features.manifest !== "reapplied") return;
    await run.runFor(random.below(20) * 1_000, () => run.status.restore?.backup !== undefined);
    await run.runFor(random.below(30) * 1_000);
    world.commit({ restore: undefined });
  },
} satisfies Record<string, Fault>;
