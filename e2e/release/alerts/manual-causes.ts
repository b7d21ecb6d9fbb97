// The alerts whose cause is a mistake or an accident that no experiment injects. Where a runbook links to a guide, the
// fix is that guide's commands.

import { randomBytes } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { alterState, destroyBlock } from "@timecoin/node/test/alter-state";
import { genesisValidatorOf } from "@timecoin/protocol/genesis/possession";
import { scaleOperator } from "../../bench/operator/workers.ts";
import { type Stage, WAIT_MS, WatchedNetwork } from "./watched-network.ts";

const MEMBERS = ["val-0", "val-1", "val-2", "val-3"];

export function deletedKey(network: WatchedNetwork): Promise<void> {
  const secret = "secret/demo-val-2-keys";
  return network.prove({
    alerts: ["KeyOrStateAtRisk"],
    cause: async () => {
      await network.kube.run(["annotate", secret, "timecoin.dev/confirm-deletion=true"]);
      await network.kube.run(["delete", secret]);
    },
    fix: () =>
      network.follow("incidents/deleted-objects.md", "From a running pod", { member: "val-2" }),
  });
}

export function missingImage(network: WatchedNetwork): Promise<void> {
  return network.prove({
    alerts: ["ChangeBlocked"],
    cause: () => network.patch({ image: { tag: "missing", pullPolicy: "Never" } }),
    fix: () => network.patch({ image: { tag: network.stage.product.tag, pullPolicy: null } }),
  });
}

/** Nobody has created the Secret of the bucket, so no pod starts. */
export function missingCredentials(network: WatchedNetwork): Promise<void> {
  const bucket = { endpoint: "https://s3.invalid", name: "chains", secretRef: { name: "none" } };
  return network.prove({
    alerts: ["BackupFailing", "BackupLagging"],
    cause: () => network.patch({ backup: { schedule: "0 * * * *", continuous: {}, bucket } }),
    fix: () => network.patch({ backup: null }),
  });
}

export const PARTY_NAMESPACE = "alerts-party";

/** This party has three of four validators, and the fourth is never started. */
export function absentPartner(stage: Stage): Promise<void> {
  const network = new WatchedNetwork(stage, PARTY_NAMESPACE);
  const seeds = { validatorSeed: randomBytes(32), nodeSeed: randomBytes(32) };
  const create = { externalValidators: [genesisValidatorOf("demo", "absent", seeds)] };
  return network.prove({
    alerts: ["PartnerSilent", "PartyTooLarge"],
    cause: () =>
      network.apply({
        chain: { id: "demo", profile: "Devnet", genesis: { create } },
        rules: { version: 4 },
        consortium: { party: "north" },
        validators: { replicas: 3 },
      }),
    fix: () => network.delete(),
  });
}

export const SIGNER_NAMESPACE = "alerts-signer";

/** Somebody stops a signer while the operator is paused. Two validators keep the pods few. */
export async function stoppedSigner(stage: Stage): Promise<void> {
  const network = new WatchedNetwork(stage, SIGNER_NAMESPACE);
  const member = "val-1";
  await network.start({ validators: { replicas: 2, allowNoFaultTolerance: true, signer: {} } });
  await network.prove({
    alerts: ["SignerFailing"],
    member,
    cause: async () => {
      await network.patch({ paused: true });
      await network.kube.run(["scale", `statefulset/demo-${member}-signer`, "--replicas=0"]);
    },
    fix: () => network.patch({ paused: false }),
  });
  await network.waitForSigning(`demo-${member}-0`, WAIT_MS);
  await network.delete();
}

/** The task that repairs the member waits for its approval, which is the cause of a second alert. */
export async function divergedState(network: WatchedNetwork): Promise<void> {
  const member = "val-3";
  let task = "";
  const repair = {
    alerts: ["TaskNeedsAttention"],
    cause: async () => {
      task = (await network.follow("runbooks/member-halted.md", "Mitigation", { member })).trim();
    },
    fix: () => network.follow("tasks", "Approve a plan", { task }),
  };
  await network.prove({
    alerts: ["MemberHalted"],
    member,
    cause: () => network.whileFenced(member, () => network.editChain(member, alterState)),
    fix: () => network.prove(repair),
  });
  await network.waitForSigning(`demo-${member}-0`, WAIT_MS);
}

/** Somebody restores a snapshot of a validator's volume. */
export async function restoredVolume(network: WatchedNetwork): Promise<void> {
  const [member, pod] = ["val-2", "demo-val-2-0"];
  const volume = await network.volumeOf(member);
  const copy = `${volume}.copy`;
  await network.whileFenced(
    member,
    async () => void (await network.onWorker("cp", "-a", volume, copy)),
  );
  await network.waitForSigning(pod, WAIT_MS);
  const restore = async (): Promise<void> => {
    await network.onWorker("find", volume, "-mindepth", "1", "-delete");
    await network.onWorker("cp", "-a", `${copy}/.`, volume);
  };
  await network.prove({
    alerts: ["SignatureRefused"],
    member,
    cause: () => network.whileFenced(member, restore),
    fix: () => network.waitForSigning(pod, WAIT_MS),
  });
}

/** Every disk loses the same block, so no peer can replace it until one member gets a saved chain back. */
export async function lostBlock(network: WatchedNetwork): Promise<void> {
  const chain = `${await network.volumeOf("val-0")}/chain`;
  const putBack = async (): Promise<void> => {
    await network.onWorker("rm", "-r", chain);
    await network.onWorker("mv", `${chain}.saved`, chain);
  };
  await network.prove({
    alerts: ["BlocksLost"],
    member: "val-1",
    cause: async () => {
      await network.follow("lifecycle", "Suspend");
      await network.onWorker("cp", "-a", chain, `${chain}.saved`);
      for (const member of MEMBERS)
        await network.editChain(member, (directory) => destroyBlock(directory, 3));
      await network.follow("lifecycle", "Start again");
    },
    fix: () => network.whileFenced("val-0", putBack),
  });
}

/** An admission policy refuses every write of this network's status. */
export function refusedStatus(network: WatchedNetwork): Promise<void> {
  const apiVersion = "admissionregistration.k8s.io/v1";
  const metadata = { name: "no-status" };
  const rule = {
    apiGroups: ["timecoin.dev"],
    apiVersions: ["*"],
    operations: ["UPDATE"],
    resources: ["timecoinnetworks/status"],
  };
  const items = [
    {
      apiVersion,
      kind: "ValidatingAdmissionPolicy",
      metadata,
      spec: {
        matchConstraints: { resourceRules: [rule] },
        validations: [{ expression: `request.namespace != '${network.kube.namespace}'` }],
      },
    },
    {
      apiVersion,
      kind: "ValidatingAdmissionPolicyBinding",
      metadata,
      spec: { policyName: metadata.name, validationActions: ["Deny"] },
    },
  ];
  return network.prove({
    alerts: ["StatusStale"],
    cause: () => network.kube.apply({ apiVersion: "v1", kind: "List", items }),
    fix: () => network.kube.run(["delete", ...items.map(({ kind }) => `${kind}/${metadata.name}`)]),
  });
}

export function stoppedOperator(network: WatchedNetwork): Promise<void> {
  return network.prove({
    alerts: ["OperatorDown"],
    cause: () => scaleOperator(network.kube, 0),
    fix: () => scaleOperator(network.kube, 1),
  });
}

export const VOLUMES = "/var/local-path-provisioner";
export const VOLUMES_MIB = 1_024;

/** A file fills the file system that holds all volumes to 80 %, and then grows by at most 100 MiB. */
export function fillingDisk(network: WatchedNetwork): Promise<void> {
  const file = `${VOLUMES}/filler`;
  const fillTo = (mib: number) =>
    network.onWorker("fallocate", "-l", `${Math.round(mib)}MiB`, file);
  let isFixed = false;
  let growing: Promise<void> | undefined;
  const grow = async (firstMib: number): Promise<void> => {
    for (let more = 0; more < 100; more++) {
      if (isFixed) return;
      await fillTo(firstMib + more);
      await pause(2_000);
    }
  };
  return network.prove({
    alerts: ["DiskAlmostFull", "DiskFilling"],
    cause: async () => {
      const usage = await network.onWorker("df", "-m", "--output=used", VOLUMES);
      const firstMib = 0.8 * VOLUMES_MIB - Number(/\d+/.exec(usage)?.[0]);
      network.stage.say(`the filler starts at ${Math.round(firstMib)} MiB`);
      await fillTo(firstMib);
      growing = grow(firstMib);
    },
    fix: async () => {
      isFixed = true;
      await growing;
      await network.onWorker("rm", file);
    },
  });
}
