# Generated from operator/src/api; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: timecointasks.timecoin.dev
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: timecoin.dev
  scope: Namespaced
  names:
    kind: TimeCoinTask
    listKind: TimeCoinTaskList
    plural: timecointasks
    singular: timecointask
    shortNames:
      - tct
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Network
          type: string
          jsonPath: .spec.networkRef.name
        - name: Action
          type: string
          jsonPath: .spec.action
        - name: Member
          type: string
          jsonPath: .spec.member
        - name: State
          type: string
          jsonPath: .status.conditions[?(@.type=="Complete")].reason
        - name: Why
          type: string
          jsonPath: .status.conditions[?(@.type=="Complete")].message
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: A one-time operation on a TimeCoinNetwork, with safety checks.
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
              properties:
                name:
                  type: string
            spec:
              type: object
              properties:
                networkRef:
                  type: object
                  properties:
                    name:
                      type: string
                      minLength: 1
                      maxLength: 24
                      description: Name of the network
                  required:
                    - name
                  description: The network, in the same namespace
                action:
                  type: string
                  enum:
                    - RotateKey
                    - Snapshot
                    - Restore
                    - RecoverQuorum
                    - Move
                    - Backup
                  description: RotateKey gives a validator a new key. Backup copies the chain to the bucket of the
                    network's spec.backup, and stops no member. Snapshot stops a member, and copies
                    its chain to a claim. Restore replaces a member's chain. RecoverQuorum lets
                    validators that have lost their sign state sign again, if the chain is halted.
                    With successor, it ends the chain instead. Move carries a member's data and sign
                    state to a new claim
                member:
                  description: The member, e.g. val-2. A Restore from Bucket without one restores all members
                  type: string
                  minLength: 1
                  maxLength: 32
                backup:
                  description: Where a Snapshot writes, and where a Restore from Backup reads
                  type: object
                  properties:
                    claimName:
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$')
                          message: must be the name of an object, e.g. demo-backup-1
                      description: The claim that holds the backup, one backup per claim. A Snapshot creates it if it is
                        missing, and nothing deletes it. An existing claim needs the label
                        timecoin.dev/backup-of with the network's name
                    storageClassName:
                      description: StorageClass of a claim that a Snapshot creates. Defaults to that of the member's claim
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$')
                          message: must be the name of an object, e.g. standard
                  required:
                    - claimName
                source:
                  description: "Where a Restore takes the chain from. Backup: a claim. Bucket: the network's bucket.
                    Peers: every block from the other members. PeerSnapshot: their newest state,
                    without the old blocks"
                  type: string
                  enum:
                    - Backup
                    - Peers
                    - PeerSnapshot
                    - Bucket
                backupId:
                  description: Id of the backup in the bucket. Defaults to the newest verified one that is not above
                    untilHeight
                  type: string
                  maxLength: 128
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[0-9][0-9A-Za-z-]*$')
                      message: must be the id of a backup, as the status shows it
                lastHash:
                  description: The hash that the last restored block must have
                  type: string
                  maxLength: 64
                  x-kubernetes-validations:
                    - rule: self.matches(r'^[0-9a-f]{64}$')
                      message: must be 64 lowercase hex digits
                untilHeight:
                  description: Ends the restore at this height, and leaves out the later blocks
                  type: integer
                  minimum: 1
                newClaim:
                  description: A Restore deletes the member's claim and creates a new one, which may be on another
                    worker. A validator loses its sign state with the claim
                  type: boolean
                move:
                  description: The claims of a Move
                  type: object
                  properties:
                    size:
                      description: Size of the new claim. Defaults to the member's size in the network's spec
                      x-kubernetes-int-or-string: true
                      maxLength: 24
                      x-kubernetes-validations:
                        - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('512Mi')) >= 0
                          message: must be a quantity of at least 512Mi, e.g. 20Gi
                    transferClassName:
                      description: StorageClass of the claim that holds the data in between. Defaults to the member's.
                        With a class that every worker can mount, a local volume can move to another
                        worker
                      type: string
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$')
                          message: must be the name of an object, e.g. standard
                successor:
                  description: RecoverQuorum ends the chain permanently, and writes the manifest of a new network that
                    starts from its last state
                  type: object
                  properties:
                    name:
                      type: string
                      maxLength: 24
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z]([a-z0-9-]*[a-z0-9])?$')
                          message: must be the name of a network, e.g. demo2
                      description: Name of the new network
                    chainId:
                      type: string
                      maxLength: 48
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9][a-z0-9-]*$')
                          message: must be lowercase letters, digits and dashes, e.g. demo-2
                      description: Id of the new chain
                    skipMembers:
                      description: Members whose claims are not read, because they are damaged or cannot be mounted
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 32
                    acceptLostBlocks:
                      description: Continue even if no claim proves a block that is known to be decided. The payments in
                        the missing blocks are undone
                      type: boolean
                  required:
                    - name
                    - chainId
                approvedPlan:
                  description: status.planHash of the plan that you approve. Restore and RecoverQuorum need it
                  type: string
                  maxLength: 64
              required:
                - networkRef
                - action
              x-kubernetes-validations:
                - rule: has(self.member) == !(self.action in ['RecoverQuorum', 'Backup']) || (has(self.source) &&
                    self.source == 'Bucket' && !has(self.newClaim))
                  message: RecoverQuorum and Backup take no member. Every other action needs one, except a Restore
                    from Bucket without newClaim
                  fieldPath: .member
                - rule: "!(has(self.backupId) || has(self.lastHash)) || (has(self.source) && self.source == 'Bucket')"
                  message: only a Restore from Bucket takes backupId and lastHash
                  fieldPath: .source
                - rule: "!has(self.untilHeight) || (has(self.source) && self.source == 'Bucket')"
                  message: only a Restore from Bucket takes untilHeight
                  fieldPath: .source
                - rule: has(self.source) == (self.action == 'Restore')
                  message: Restore needs a source, and no other action takes one
                  fieldPath: .source
                - rule: has(self.backup) == (self.action == 'Snapshot' || (has(self.source) && self.source ==
                    'Backup'))
                  message: Snapshot and a Restore from Backup need backup, and nothing else takes it
                  fieldPath: .backup
                - rule: "!has(self.newClaim) || self.action == 'Restore'"
                  message: only Restore takes newClaim
                  fieldPath: .newClaim
                - rule: "!has(self.successor) || self.action == 'RecoverQuorum'"
                  message: only RecoverQuorum takes a successor
                  fieldPath: .successor
                - rule: "!has(self.move) || self.action == 'Move'"
                  message: only Move takes move
                  fieldPath: .move
                - rule: has(self.networkRef) == has(oldSelf.networkRef) && (!has(self.networkRef) || self.networkRef
                    == oldSelf.networkRef)
                  message: "only approvedPlan can be changed: delete the task and apply it again"
                  fieldPath: .networkRef
                - rule: has(self.action) == has(oldSelf.action) && (!has(self.action) || self.action ==
                    oldSelf.action)
                  message: "only approvedPlan can be changed: delete the task and apply it again"
                  fieldPath: .action
                - rule: has(self.member) == has(oldSelf.member) && (!has(self.member) || self.member ==
                    oldSelf.member)
                  message: "only approvedPlan can be changed: delete the task and apply it again"
                  fieldPath: .member
                - rule: has(self.backup) == has(oldSelf.backup) && (!has(self.backup) || self.backup ==
                    oldSelf.backup)
                  message: "only approvedPlan can be changed: delete the task and apply it again"
                  fieldPath: .backup
                - rule: has(self.source) == has(oldSelf.source) && (!has(self.source) || self.source ==
                    oldSelf.source)
                  message: "only approvedPlan can be changed: delete the task and apply it again"
                  fieldPath: .source
                - rule: has(self.backupId) == has(oldSelf.backupId) && (!has(self.backupId) || self.backupId ==
                    oldSelf.backupId)
                  message: "only approvedPlan can be changed: delete the task and apply it again"
                  fieldPath: .backupId
                - rule: has(self.lastHash) == has(oldSelf.lastHash) && (!has(self.lastHash) || self.lastHash ==
                    oldSelf.lastHash)
                  message: "only approvedPlan can be changed: delete the task and apply it again"
                  fieldPath: .lastHash
                - rule: has(self.untilHeight) == has(oldSelf.untilHeight) && (!has(self.untilHeight) ||
                    self.untilHeight == oldSelf.untilHeight)
                  message: "only approvedPlan can be changed: delete the task and apply it again"
                  fieldPath: .untilHeight
                - rule: has(self.newClaim) == has(oldSelf.newClaim) && (!has(self.newClaim) || self.newClaim ==
                    oldSelf.newClaim)
                  message: "only approvedPlan can be changed: delete the task and apply it again"
                  fieldPath: .newClaim
                - rule: has(self.move) == has(oldSelf.move) && (!has(self.move) || self.move == oldSelf.move)
                  message: "only approvedPlan can be changed: delete the task and apply it again"
                  fieldPath: .move
                - rule: has(self.successor) == has(oldSelf.successor) && (!has(self.successor) || self.successor ==
                    oldSelf.successor)
                  message: "only approvedPlan can be changed: delete the task and apply it again"
                  fieldPath: .successor
            status:
              type: object
              properties:
                observedGeneration:
                  type: integer
                  minimum: 0
                  description: Generation of the spec that this status reflects
                plan:
                  type: object
                  properties:
                    genesisHash:
                      type: string
                      maxLength: 64
                      description: The chain that the plan is for
                    members:
                      maxItems: 2000
                      type: array
                      items:
                        type: string
                        maxLength: 32
                      description: The members that are stopped
                    steps:
                      maxItems: 8
                      type: array
                      items:
                        type: string
                        maxLength: 2048
                      description: The steps, in order
                    risks:
                      maxItems: 8
                      type: array
                      items:
                        type: string
                        maxLength: 2048
                      description: What is lost or may go wrong
                    keyNumber:
                      description: Number of the new key, and of its Secret
                      type: integer
                      minimum: 2
                    deletesClaim:
                      description: UID of the one claim that is deleted
                      type: string
                      maxLength: 64
                    size:
                      description: Size of the claim that a Move creates
                      type: string
                      maxLength: 24
                    emptyClaims:
                      maxItems: 2000
                      type: array
                      items:
                        type: string
                        maxLength: 32
                      description: The other validators that get an empty claim, because none of them has data
                    isEmpty:
                      description: The member has no blocks, so a Restore replaces nothing
                      type: boolean
                    keepsOldChain:
                      description: A Restore sets the member's chain aside, because the others may lack its blocks
                      type: boolean
                    signedUpTo:
                      description: The members sign again above this height
                      type: integer
                      minimum: 0
                    reads:
                      maxItems: 2000
                      type: array
                      items:
                        type: string
                        maxLength: 32
                      description: The validators without a key whose claims must have no block above signedUpTo
                    successor:
                      description: Set if the task ends the chain
                      type: object
                      properties:
                        reads:
                          maxItems: 2000
                          type: array
                          items:
                            type: string
                            maxLength: 32
                          description: The members whose claims are read
                        decidedHeight:
                          type: integer
                          minimum: 0
                          description: The highest block that is known to be decided
                        treasury:
                          description: The Secret of the treasury that the successor keeps. Absent if it is lost
                          type: string
                          maxLength: 253
                      required:
                        - reads
                        - decidedHeight
                  required:
                    - genesisHash
                    - members
                    - steps
                    - risks
                  description: What the task will do. It does not change after startTime
                planHash:
                  type: string
                  maxLength: 64
                  description: Hash of this task's UID and of what its plan does
                startTime:
                  type: string
                  maxLength: 40
                  format: date-time
                  description: When the task started. Nothing was changed before
                step:
                  type: string
                  enum:
                    - Rotating
                    - Preparing
                    - Stopping
                    - Working
                    - Starting
                  description: The current step. A restarted operator resumes from here
                waitingSince:
                  type: string
                  maxLength: 40
                  format: date-time
                  description: Since when the task waits for its next change. After 10 minutes it reports Failed.
                    Absent while a pod copies data or a member catches up
                result:
                  type: string
                  maxLength: 2048
                  description: The result of the task
                backup:
                  type: object
                  properties:
                    id:
                      type: string
                      maxLength: 128
                      description: Its id in the bucket
                    height:
                      type: integer
                      minimum: 0
                      description: Height of its last block
                    hash:
                      type: string
                      maxLength: 64
                      description: Hash of that block
                    blockTime:
                      type: string
                      maxLength: 40
                      format: date-time
                      description: Time of that block
                    firstHeight:
                      type: integer
                      minimum: 0
                      description: The lowest block that the bucket has for it; 1 if it has all blocks
                    sizeBytes:
                      type: integer
                      minimum: 0
                      description: The size of its snapshot and its blocks. Backups share their blocks
                    fullHeight:
                      description: "Set if it includes shipped blocks: the height of its snapshot. The other fields then
                        describe the last shipped block"
                      type: integer
                      minimum: 0
                    signer:
                      description: Id of the node that it was made from
                      type: string
                      maxLength: 64
                  required:
                    - id
                    - height
                    - hash
                    - blockTime
                    - firstHeight
                    - sizeBytes
                  description: The backup in the bucket that was written or is restored
                bucket:
                  type: string
                  maxLength: 600
                  description: URL of the bucket, with its prefix
                attempt:
                  type: integer
                  minimum: 1
                  description: How often a Backup has started its pod
                retriedAt:
                  type: string
                  maxLength: 40
                  format: date-time
                  description: When it last began again
                earliestTime:
                  type: string
                  maxLength: 40
                  format: date-time
                  description: After a Backup, the time of the oldest backup that this network still has
                missingBlocks:
                  type: string
                  maxLength: 1024
                  description: The blocks that a Backup found missing in the bucket, and could not upload again
                deletionFailure:
                  type: string
                  maxLength: 1024
                  description: Why a Backup could not delete older backups
                lastBlock:
                  type: object
                  properties:
                    height:
                      type: integer
                      minimum: 1
                      description: Its height
                    hash:
                      type: string
                      maxLength: 64
                      description: Its hash
                  required:
                    - height
                    - hash
                  description: The last block of a Snapshot, or of the ended chain. A successor starts from the state
                    after it
                failure:
                  type: string
                  maxLength: 2048
                  description: Why the task is giving up. It is refused once its pods are gone
                completionTime:
                  type: string
                  maxLength: 40
                  format: date-time
                  description: When the task finished
                conditions:
                  maxItems: 16
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        type: string
                        maxLength: 64
                        description: Type of the condition
                      status:
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        description: Whether the condition holds
                      observedGeneration:
                        description: Generation of the spec that the condition is based on
                        type: integer
                        minimum: 0
                      lastTransitionTime:
                        type: string
                        maxLength: 40
                        description: When the status last changed
                        format: date-time
                      reason:
                        type: string
                        maxLength: 128
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        description: Stable, machine-readable reason
                      message:
                        type: string
                        maxLength: 2048
                        description: Human-readable explanation
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  description: "Complete: Has the task finished? True when healthy. Succeeded: Did the task succeed?
                    True when healthy. Reconciling: Is the task waiting or in progress? False when
                    healthy. Stalled: Has the task failed? False when healthy."
              default:
                observedGeneration: 0
          required:
            - spec
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 63
              message: the name must have at most 63 characters
              fieldPath: .metadata.name
