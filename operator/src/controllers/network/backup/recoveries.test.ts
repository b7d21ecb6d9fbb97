// Fixed histories of the model in test/model. e2e/release/operator-recovery.test.ts runs 500, and plants faults.

import { expect, it } from "vitest";
import { FEATURE_EVENTS } from "../../../../test/model/recovery-faults.ts";
import { NO_OPERATIONS } from "../../../../test/model/recovery-features.ts";
import { runRecovery, type Script } from "../../../../test/model/recovery-histories.ts";

it.each([
  ["a party restores behind its pruned partners, from a shared bucket", 44, "SetTrustedBlock"],
  ["a party's backup is older than one of its validators", 148, "RemoveValidator"],
  ["a key is stolen, and a PVC is lost during its move", 1354, "RecoverQuorum"],
  ["a thief's rotation halts a chain that has just been recovered", 490, "DeclareKeyLost"],
  ["a new treasury is empty, and a damaged store halts the chain", 1511, "FundTreasury"],
  ["the namespace is lost, and so is a key in Vault", 63, "DeclareKeyLost"],
  ["the only archive is damaged, and has no backup", 806, "PeerSnapshot"],
  ["a volume is lost while a restore fills the PVCs", 866, "DeleteClaim"],
  ["the new volume of a move is lost", 687, "MoveMember"],
  ["a replaced validator has the last old blocks", 1004, "AddArchive"],
])("the next steps lead to Ready if %s", async (_, seed, action) => {
  const { failure, outcome, steps } = await runRecovery(seed, undefined, {
    features: NO_OPERATIONS,
  });
  expect(failure).toBeUndefined();
  expect(outcome).toBe("Ready");
  expect(steps.join()).toContain(action);
});

it("replaces both validators of a party that loses its keys while the second one joins", async () => {
  const features = { ...NO_OPERATIONS, change: "scaleUp", timing: "amidFaults" } as const;
  const { failure, outcome, steps } = await runRecovery(129, undefined, { features });
  expect(failure ?? outcome).toBe("Ready");
  expect(steps.join()).toContain("DeclareKeyLost val-0,DeclareKeyLost val-1");
});

it("restores a grown network from an outdated manifest, with keys that were stored again", async () => {
  const features = {
    signers: "none",
    retention: false,
    archive: false,
    bucket: "own",
    restore: true,
    move: false,
    others: "none",
    age: "young",
    keys: "saved",
    rules: "admitByKey",
    shipping: "intact",
    storedKeys: true,
    change: "scaleUp",
    timing: "calm",
    expiry: "everything",
    manifest: "outdated",
  } as const;
  const faults: Script["faults"] = (run) => FEATURE_EVENTS.loseNamespace(run);
  const history = await runRecovery(1, undefined, { features, faults });
  expect(history.failure ?? history.outcome).toBe("Ready");
  expect(history.features).toEqual(features);
  expect(history.steps.join()).toMatch(/KeepValidators 5,KeepImage/);
});

it.each([
  ["before a backup is chosen", 2113, /^SetTrustedBlock,RestoreMember val-0 PeerSnapshot/],
  ["after its PVCs are filled", 2755, /^RequestRestore,AddStatement/],
])("the next steps lead to Ready if a party loses spec.restore %s", async (_, seed, actions) => {
  const { failure, outcome, steps } = await runRecovery(seed);
  expect(failure ?? outcome).toBe("Ready");
  expect(steps.join()).toMatch(actions);
});

it.each([
  [
    "advises no task that needs new blocks if a stolen key and a lost volume halt the chain",
    10519,
    /DeleteClaim val-2/,
  ],
  [
    "asks for the statement of an open restore, without which no repair can end",
    11342,
    /AddStatement/,
  ],
  [
    "keeps a party's validator that joined after the backup, if its key was stored",
    10_016,
    /KeepValidators 2/,
  ],
  [
    "removes a lost key although the vote needs a signer that waits for its rollout",
    10_136,
    /AskForRemoval/,
  ],
  [
    "has a full node's lost volume deleted before all members are restored",
    11_127,
    /DeleteClaim archive-0 demo-archive-0-data,RestoreBackup/,
  ],
  [
    "restores a validator whose exit the backup lacks, and lets it leave again",
    11_500,
    /RestoreBackup,RestoreMember val-4 .*RecoverQuorum$/,
  ],
  [
    "gives up no key if the namespace is lost in the middle of its rotation",
    11728,
    /^(?!.*DeclareKeyLost)/,
  ],
  ["reports a stolen key once the thief's key signs", 12454, /DeclareKeyLost val-2/],
])("%s", async (_, seed, actions) => {
  const { failure, outcome, steps } = await runRecovery(seed);
  expect(failure ?? outcome).toBe("Ready");
  expect(steps.join()).toMatch(actions);
});

it.each([
  ["records a rotated key and adds a validator that are due in the same reconcile", 9962],
  ["replaces a party's lost key although the validator that has left loses its PVC", 11_361],
  ["restores a namespace that is lost just after a rotation, which only its task has seen", 12225],
  ["keeps a party's only member that has the chain until another one has caught up", 11897],
])("%s", async (_, seed) => {
  const { failure, outcome } = await runRecovery(seed);
  expect(failure ?? outcome).toBe("Ready");
});
