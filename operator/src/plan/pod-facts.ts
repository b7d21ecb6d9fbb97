/** The facts of a pod: of a member, a signer, the faucet or the shipping. */

export interface PodFacts {
  readonly name: string;
  readonly uid: string;
  readonly ready: boolean;
  /** When its readiness last changed, by the kubelet's clock; undefined if it was never reported. */
  readonly readyTurnedAtMs: number | undefined;
  readonly deleting: boolean;
  /** The node's container is running. False while the pod waits for an image or a claim, or is in a crash back-off. */
  readonly running: boolean;
  /**
   * "" if the pod must be replaced regardless of its hash: it or its template was edited, it crashes and predates its
   * key or genesis, it lacks a trusted block, or it has `--init`.
   */
  readonly templateHash: string;
  /** Its node asks for a trusted block, and the operator has none. It is replaced once there is one. */
  readonly awaitsTrust?: true;
  /** Its node has last exited with TRUST_OLD, which does not count as a crash. */
  readonly lacksTrust?: boolean;
  /** The hash of its template.settings, if it has any. */
  readonly settingsHash?: string;
  /** The address of the signer that its node uses. */
  readonly signer?: string;
  /** Its node prunes no block above this height. */
  readonly archivedHeight?: number;
  /** The container other than the node's that `waiting` is about, or that alone keeps the pod from being ready. */
  readonly culprit?: string;
  /** It has `--init`, from an operator before 0.2.0. */
  readonly hasInit?: true;
  readonly nodeName: string;
  /** Its worker has stopped reporting, so the state of its containers is only the last one known. */
  readonly isWorkerDown?: true;
  /** Why it waits, e.g. ImagePullBackOff; "" while it runs. */
  readonly waiting: string;
  /** The scheduler's message while the pod is unschedulable; otherwise "". */
  readonly noNode: string;
  /** It exited with code 71 (a fork, or a diverged state) and needs manual intervention. */
  readonly halted: boolean;
  readonly image: string;
  /** Its node neither signs nor accepts blocks above this height. */
  readonly stopHeight?: number;
  /** The number of the validator key that it was started with; absent for the first. */
  readonly keyNumber?: number;
  /** The next key, held during a rotation. An older operator did not label the pod with its hash. */
  readonly nextKey?: { readonly number: number; readonly keyHash: string | undefined };
  /** How often the node's container has restarted; 0 if it last exited because it lacks a trusted block. */
  readonly restarts: number;
  /** The container's last exit, if it was a crash. `cause`: the node's error code, OOMKilled, or "exit code N". */
  readonly crash?: { readonly cause: string; readonly atMs: number };
  readonly createdAtMs: number;
}
