# Generated from operator/src/api; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: timecoinchaos.timecoin.dev
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: timecoin.dev
  scope: Namespaced
  names:
    kind: TimeCoinChaos
    listKind: TimeCoinChaosList
    plural: timecoinchaos
    singular: timecoinchaos
    shortNames:
      - tcx
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Network
          type: string
          jsonPath: .status.network
        - name: State
          type: string
          jsonPath: .status.conditions[?(@.type=="Complete")].reason
        - name: Step
          type: string
          jsonPath: .status.step.name
        - name: Verdict
          type: string
          jsonPath: .status.verdict
        - name: Why
          type: string
          jsonPath: .status.conditions[?(@.type=="Passed")].message
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: "One run of an experiment on a TimeCoinNetwork: faults, a load, and a verdict."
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
                  description: "Cluster only: the network, in the same namespace. Defaults to the only network there"
                  type: object
                  properties:
                    name:
                      type: string
                      maxLength: 24
                      description: Name of the TimeCoinNetwork
                  required:
                    - name
                abort:
                  default: false
                  description: "Cluster only: clears the faults and ends the run. A schedule creates no runs while it
                    is set"
                  type: boolean
                schedule:
                  description: "Cluster only: this object does not run itself, but creates a run at these times"
                  type: object
                  properties:
                    cron:
                      type: string
                      maxLength: 128
                      description: Minute, hour, day of the month, month and day of the week, as numbers, in UTC
                    concurrency:
                      default: Forbid
                      description: "What happens while an earlier run is active. Forbid: no run is created. Allow: the new
                        run waits"
                      type: string
                      enum:
                        - Forbid
                        - Allow
                    historyLimit:
                      default: 5
                      description: Number of finished runs of each verdict that are kept with their reports
                      type: integer
                      minimum: 1
                      maximum: 100
                  required:
                    - cron
                seed:
                  default: 1
                  description: Seed for the choice of targets
                  type: integer
                  minimum: 0
                allowQuorumLoss:
                  default: false
                  description: Allows faults that affect more voting power than the network tolerates
                  type: boolean
                baseline:
                  default: 10s
                  description: Observation time before the first fault
                  type: string
                  maxLength: 24
                  pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                    ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                    ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                deadline:
                  default: 15m
                  description: No step starts that would end after this time. In a cluster, also the longest wait for
                    the permit
                  type: string
                  maxLength: 24
                  pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                    ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                    ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                load:
                  description: Payments during the whole run
                  type: object
                  properties:
                    ratePerSecond:
                      type: integer
                      minimum: 1
                      maximum: 2000
                      description: Payments per second, regardless of how the network responds
                    accounts:
                      default: 20
                      description: Number of accounts that pay each other
                      type: integer
                      minimum: 2
                      maximum: 1000
                    conflictingPermille:
                      default: 0
                      description: Payments per thousand that are sent with a second payment of the same coin
                      type: integer
                      minimum: 0
                      maximum: 1000
                    invalidPermille:
                      default: 0
                      description: Payments per thousand with an invalid signature
                      type: integer
                      minimum: 0
                      maximum: 500
                    burst:
                      description: Bursts of payments on top of the constant rate
                      type: object
                      properties:
                        every:
                          description: Interval between bursts
                          type: string
                          maxLength: 24
                          pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                            ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                            ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                        payments:
                          type: integer
                          minimum: 1
                          maximum: 2000
                          description: Payments per burst
                      required:
                        - every
                        - payments
                  required:
                    - ratePerSecond
                regions:
                  minItems: 1
                  maxItems: 16
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 32
                        description: Name of the region
                      weight:
                        default: 1
                        description: Its share of the validators
                        type: integer
                        minimum: 1
                        maximum: 1000
                    required:
                      - name
                  description: Regions of the validators. Defaults to an even spread over the regions of the latency
                    map
                steps:
                  minItems: 1
                  maxItems: 32
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 63
                        pattern: ^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$
                        description: Name of the step
                      for:
                        description: How long its faults and its load last
                        type: string
                        maxLength: 24
                        pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                          ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                          ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                      repeat:
                        default: 1
                        description: Number of runs of the step; the targets are chosen again each time
                        type: integer
                        minimum: 1
                        maximum: 1000
                      change:
                        description: "A change made while the faults are active. The step ends when the change completes,
                          which must be within `for`. Rollout: all members restart in turn. Join:
                          adds a validator. Leave: removes the one that joined last. Upgrade: all
                          members get another build in turn"
                        type: string
                        enum:
                          - Rollout
                          - Join
                          - Leave
                          - Upgrade
                      upgrade:
                        type: object
                        properties:
                          image:
                            description: "Cluster only: the new image, which the network's spec.chaos.images must allow. A
                              devnet runs the program of --upgrade-to instead"
                            type: string
                            maxLength: 456
                            pattern: ^([a-zA-Z0-9][a-zA-Z0-9.-]*(:[0-9]+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*:[A-Za-z0-9_][A-Za-z0-9._-]{0,127}(@sha256:[0-9a-f]{64})?$
                          observe:
                            default: 30s
                            description: How long the old build runs under the faults before the upgrade, and the new build
                              after it
                            type: string
                            maxLength: 24
                            pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                              ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                              ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                        description: Settings of an Upgrade
                      faults:
                        description: Faults that are active at the same time. A step may have none
                        maxItems: 16
                        type: array
                        items:
                          type: object
                          properties:
                            target:
                              type: object
                              properties:
                                role:
                                  default: Validator
                                  description: Role of the members to choose from. Full nodes can be selected by members, count or all
                                  type: string
                                  enum:
                                    - Validator
                                    - FullNode
                                regions:
                                  description: Restricts the choice to members in these regions
                                  maxItems: 16
                                  type: array
                                  items:
                                    type: string
                                    minLength: 1
                                    maxLength: 32
                                members:
                                  description: Names of the members
                                  minItems: 1
                                  maxItems: 256
                                  type: array
                                  items:
                                    type: string
                                    maxLength: 32
                                count:
                                  description: Number of members, chosen by the seed
                                  type: integer
                                  minimum: 1
                                  maximum: 256
                                powerPercent:
                                  description: Members with at most this share of the voting power, chosen by the seed
                                  type: integer
                                  minimum: 1
                                  maximum: 100
                                size:
                                  description: The most voting power that may fail (f), or the least that halts the chain, chosen by
                                    the seed
                                  type: string
                                  enum:
                                    - MaxTolerated
                                    - MinBreaking
                                leader:
                                  description: The leader when the fault starts
                                  type: string
                                  enum:
                                    - Current
                                all:
                                  description: Every member of that role
                                  type: boolean
                                  enum:
                                    - true
                              x-kubernetes-validations:
                                - rule: "(has(self.members) ? 1 : 0) + (has(self.count) ? 1 : 0) + (has(self.powerPercent) ? 1 : 0) +
                                    (has(self.size) ? 1 : 0) + (has(self.leader) ? 1 : 0) +
                                    (has(self.all) ? 1 : 0) == 1"
                                  message: needs exactly one of members, count, powerPercent, size, leader, all
                              description: The members that the fault is applied to
                            process:
                              description: The targets are down until the step ends
                              type: object
                              properties:
                                action:
                                  type: string
                                  enum:
                                    - Kill
                                    - PodDelete
                                    - Pause
                                  description: "Kill: SIGKILL. PodDelete: graceful stop by SIGTERM. Pause: the process is frozen"
                              required:
                                - action
                            network:
                              description: Degrades the targets' links
                              type: object
                              properties:
                                delay:
                                  description: Delay added to each message
                                  type: string
                                  maxLength: 24
                                  pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                                    ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                                    ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                                jitter:
                                  description: Maximum deviation from the delay, in either direction
                                  type: string
                                  maxLength: 24
                                  pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                                    ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                                    ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                                lossPermille:
                                  type: integer
                                  minimum: 1
                                  maximum: 500
                                  description: "Packets of 1,400 bytes that are lost. As on TCP they are sent again: their frame comes
                                    later, and so does all behind it"
                                duplicatePermille:
                                  type: integer
                                  minimum: 1
                                  maximum: 1000
                                  description: Frames that arrive twice
                                reorderPermille:
                                  type: integer
                                  minimum: 1
                                  maximum: 1000
                                  description: Frames that come up to 100 ms later, while those behind them do not wait
                                bytesPerSecond:
                                  type: integer
                                  minimum: 1000
                                  maximum: 1000000000
                                  description: What a link carries; consensus frames go first
                                direction:
                                  default: Both
                                  description: What the targets send, what they receive, or both
                                  type: string
                                  enum:
                                    - Egress
                                    - Ingress
                                    - Both
                            latency:
                              description: Delays the targets' outgoing messages by the latency between regions
                              type: object
                              properties:
                                preset:
                                  description: Measured delays between N_Virginia, Canada, N_California, London, Oregon, Ireland,
                                    Frankfurt, S_Paulo, Tokyo, Mumbai, Sydney, Seoul, Singapore
                                  type: string
                                  enum:
                                    - aws-13
                                links:
                                  description: Each link overrides the preset and earlier links between its regions
                                  maxItems: 256
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      from:
                                        type: string
                                        minLength: 1
                                        maxLength: 32
                                        description: Region of the sender
                                      to:
                                        type: string
                                        minLength: 1
                                        maxLength: 32
                                        description: Region of the receiver
                                      delay:
                                        description: One-way delay
                                        type: string
                                        maxLength: 24
                                        pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                                          ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                                          ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                                      jitter:
                                        description: Maximum deviation from the delay, in either direction
                                        type: string
                                        maxLength: 24
                                        pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                                          ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                                          ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                                      lossPermille:
                                        description: Packets per thousand that are lost and retransmitted
                                        type: integer
                                        minimum: 1
                                        maximum: 500
                                      symmetric:
                                        default: true
                                        description: Also applies in the opposite direction
                                        type: boolean
                                    required:
                                      - from
                                      - to
                                      - delay
                            partition:
                              description: The targets' links are cut
                              type: object
                              properties:
                                from:
                                  default: Rest
                                  description: "Rest: the targets stay connected to each other. AllButNeighbours: each keeps the
                                    member before it and the one after it"
                                  type: string
                                  enum:
                                    - Rest
                                    - AllButNeighbours
                                direction:
                                  default: Both
                                  description: What the targets send, what they receive, or both
                                  type: string
                                  enum:
                                    - Egress
                                    - Ingress
                                    - Both
                            clock:
                              description: The targets' clocks are wrong
                              type: object
                              properties:
                                skew:
                                  description: Offset of the targets' clocks; negative values set them back
                                  type: string
                                  maxLength: 24
                                  pattern: ^-?(0[hms] ?)*([1-9][0-9]{0,9}
                                    ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                                    ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                              required:
                                - skew
                            disk:
                              description: Disk faults on the targets
                              type: object
                              properties:
                                action:
                                  type: string
                                  enum:
                                    - Slow
                                    - Full
                                    - Wipe
                                    - Damage
                                  description: "Full: the node exits at its next write and restarts after the step. Wipe, Damage: it
                                    is killed and restarts with no data, or with a corrupt block and
                                    log"
                                delay:
                                  description: "For Slow: delay added to each durable write"
                                  type: string
                                  maxLength: 24
                                  pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                                    ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                                    ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                              required:
                                - action
                            dns:
                              description: The targets cannot resolve peer names. Has an effect only while they dial a peer by
                                name
                              type: object
                              properties:
                                action:
                                  type: string
                                  enum:
                                    - Fail
                                  description: Every lookup fails
                              required:
                                - action
                            stress:
                              description: CPU time or memory is taken from the targets
                              type: object
                              properties:
                                cpuPercent:
                                  type: integer
                                  minimum: 1
                                  maximum: 6400
                                  description: CPU time that is taken away; 100 is one core
                                memoryBytes:
                                  type: integer
                                  minimum: 1
                                  maximum: 68719476736
                                  description: Memory that is taken away
                            byzantine:
                              description: The targets behave as Byzantine validators
                              type: object
                              properties:
                                behaviour:
                                  type: string
                                  enum:
                                    - Silent
                                    - Equivocate
                                    - DoubleVote
                                    - Delay
                                    - Nil
                                    - InvalidProposal
                                    - FalseHeight
                                    - Withhold
                                  description: Equivocate and DoubleVote get the target ejected permanently; Nil and InvalidProposal
                                    may
                              required:
                                - behaviour
                            via:
                              description: "Cluster only: Chaos Mesh injects the fault in the kernel instead of the nodes.
                                Supports a partition from the Rest in Both directions, or an Egress
                                delay (experimental)"
                              type: string
                              enum:
                                - ChaosMesh
                          required:
                            - target
                          x-kubernetes-validations:
                            - rule: "(has(self.process) ? 1 : 0) + (has(self.network) ? 1 : 0) + (has(self.latency) ? 1 : 0) +
                                (has(self.partition) ? 1 : 0) + (has(self.clock) ? 1 : 0) +
                                (has(self.disk) ? 1 : 0) + (has(self.dns) ? 1 : 0) +
                                (has(self.stress) ? 1 : 0) + (has(self.byzantine) ? 1 : 0) == 1"
                              message: needs exactly one of process, network, latency, partition, clock, disk, dns, stress,
                                byzantine
                      load:
                        description: The rate during this step, in place of that of the experiment's load
                        type: object
                        properties:
                          ratePerSecond:
                            type: integer
                            minimum: 1
                            maximum: 2000
                            description: Payments per second, regardless of how the network responds
                        required:
                          - ratePerSecond
                      slo:
                        description: Limits of this step, in place of those of the experiment
                        type: object
                        properties:
                          blockIntervalP99:
                            description: 99th percentile of the block interval
                            type: string
                            maxLength: 24
                            pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                              ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                              ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                          finalityP50:
                            description: Median time from sending a payment to its finality
                            type: string
                            maxLength: 24
                            pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                              ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                              ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                          finalityP99:
                            description: 99th percentile of the time from sending a payment to its finality
                            type: string
                            maxLength: 24
                            pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                              ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                              ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                          minPaymentsPerSecond:
                            description: "Least throughput: payments that must become final per second"
                            type: integer
                            minimum: 1
                          viewChange:
                            description: Longest time from the start of a round that fails until a quorum is in the next
                            type: string
                            maxLength: 24
                            pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                              ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                              ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                          noProgress:
                            description: Longest time without a block
                            type: string
                            maxLength: 24
                            pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                              ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                              ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                          catchUp:
                            description: Longest time for a member to recover after a fault
                            type: string
                            maxLength: 24
                            pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                              ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                              ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                          slowdownPercent:
                            description: How much longer the median time to finality may be than in the baseline, or in the
                              first stage of the step
                            type: integer
                            minimum: 0
                            maximum: 10000
                    required:
                      - name
                      - for
                  description: Steps, run in order
                recovery:
                  description: Recovery required after each step
                  default:
                    within: 60s
                  type: object
                  properties:
                    within:
                      description: Time for all members to recover and for the chain to resume
                      type: string
                      maxLength: 24
                      pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                        ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                        ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                  required:
                    - within
                slo:
                  description: Service level objectives; the run is Failed if one is missed
                  default:
                    noProgress: 15s
                    catchUp: 60s
                    lostTransactions: 0
                  type: object
                  properties:
                    blockIntervalP99:
                      description: 99th percentile of the block interval
                      type: string
                      maxLength: 24
                      pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                        ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                        ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                    finalityP50:
                      description: Median time from sending a payment to its finality
                      type: string
                      maxLength: 24
                      pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                        ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                        ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                    finalityP99:
                      description: 99th percentile of the time from sending a payment to its finality
                      type: string
                      maxLength: 24
                      pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                        ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                        ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                    minPaymentsPerSecond:
                      description: "Least throughput: payments that must become final per second"
                      type: integer
                      minimum: 1
                    viewChange:
                      description: Longest time from the start of a round that fails until a quorum is in the next
                      type: string
                      maxLength: 24
                      pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                        ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                        ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                    noProgress:
                      default: 15s
                      description: Longest time without a block
                      type: string
                      maxLength: 24
                      pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                        ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                        ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                    catchUp:
                      default: 60s
                      description: Longest time for a member to recover after a fault
                      type: string
                      maxLength: 24
                      pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                        ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                        ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                    lostTransactions:
                      default: 0
                      description: Allowed number of payments that were accepted but never became final
                      type: integer
                      minimum: 0
                    scope:
                      description: "Step, if absent: each step must meet the percentiles and the throughput by itself.
                        Run: only the whole run must, with its baseline"
                      type: string
                      enum:
                        - Step
                        - Run
                alerts:
                  description: Prometheus alerts that the faults must and must not cause; the run is Failed otherwise
                  type: object
                  properties:
                    prometheus:
                      type: string
                      maxLength: 512
                      pattern: ^https?:\/\/[^\s/\\@?#]+(\/[^\s?#]*)?$
                      description: Base URL of the Prometheus that evaluates the rules, without credentials
                    firing:
                      default: []
                      description: Names of the alerts that must start to fire after the first fault
                      maxItems: 16
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                    silent:
                      default: []
                      description: Names of the alerts that must not fire after the first fault
                      maxItems: 16
                      type: array
                      items:
                        type: string
                        minLength: 1
                        maxLength: 253
                    fireWithin:
                      default: 2m
                      description: Time after the last step in which an alert may still start to fire, at most 30m. Silent
                        alerts are watched for all of it
                      type: string
                      maxLength: 24
                      pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                        ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                        ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                    clearWithin:
                      description: If set, the alerts in firing must stop this soon after the last step, or after their
                        start if that is later. At most 30m
                      type: string
                      maxLength: 24
                      pattern: ^(0[hms] ?)*([1-9][0-9]{0,9}
                        ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                        ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$
                    matchers:
                      default: []
                      description: Only alerts whose labels satisfy all of these count
                      maxItems: 8
                      type: array
                      items:
                        type: object
                        properties:
                          name:
                            type: string
                            maxLength: 128
                            pattern: ^[a-zA-Z_][a-zA-Z0-9_]*$
                            description: Name of the label
                          matchType:
                            default: =
                            description: "As in PromQL: equal, not equal, matches the regular expression, or does not"
                            type: string
                            enum:
                              - =
                              - "!="
                              - =~
                              - "!~"
                          value:
                            type: string
                            maxLength: 253
                            description: The value or regular expression. A missing label has the empty value
                        required:
                          - name
                          - value
                  required:
                    - prometheus
              required:
                - steps
              x-kubernetes-validations:
                - rule: has(self.networkRef) == has(oldSelf.networkRef) && (!has(self.networkRef) || self.networkRef
                    == oldSelf.networkRef)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .networkRef
                - rule: has(self.schedule) == has(oldSelf.schedule) && (!has(self.schedule) || self.schedule ==
                    oldSelf.schedule)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .schedule
                - rule: has(self.seed) == has(oldSelf.seed) && (!has(self.seed) || self.seed == oldSelf.seed)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .seed
                - rule: has(self.allowQuorumLoss) == has(oldSelf.allowQuorumLoss) && (!has(self.allowQuorumLoss) ||
                    self.allowQuorumLoss == oldSelf.allowQuorumLoss)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .allowQuorumLoss
                - rule: has(self.baseline) == has(oldSelf.baseline) && (!has(self.baseline) || self.baseline ==
                    oldSelf.baseline)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .baseline
                - rule: has(self.deadline) == has(oldSelf.deadline) && (!has(self.deadline) || self.deadline ==
                    oldSelf.deadline)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .deadline
                - rule: has(self.load) == has(oldSelf.load) && (!has(self.load) || self.load == oldSelf.load)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .load
                - rule: has(self.regions) == has(oldSelf.regions) && (!has(self.regions) || self.regions ==
                    oldSelf.regions)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .regions
                - rule: has(self.steps) == has(oldSelf.steps) && (!has(self.steps) || self.steps == oldSelf.steps)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .steps
                - rule: has(self.recovery) == has(oldSelf.recovery) && (!has(self.recovery) || self.recovery ==
                    oldSelf.recovery)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .recovery
                - rule: has(self.slo) == has(oldSelf.slo) && (!has(self.slo) || self.slo == oldSelf.slo)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .slo
                - rule: has(self.alerts) == has(oldSelf.alerts) && (!has(self.alerts) || self.alerts ==
                    oldSelf.alerts)
                  message: "only abort can be changed: delete the experiment and apply it again"
                  fieldPath: .alerts
            status:
              type: object
              properties:
                observedGeneration:
                  type: integer
                  minimum: 0
                  description: Generation of the spec that this status reflects
                network:
                  type: string
                  maxLength: 253
                  description: The target network
                job:
                  type: string
                  maxLength: 253
                  description: The runner's Job. Its log shows the progress of the run
                startTime:
                  type: string
                  maxLength: 40
                  format: date-time
                  description: When the Job was created
                completionTime:
                  type: string
                  maxLength: 40
                  format: date-time
                  description: When the verdict was written
                lastScheduleTime:
                  type: string
                  maxLength: 40
                  format: date-time
                  description: For a schedule, the last time a run was due
                step:
                  description: The step that began last
                  type: object
                  properties:
                    index:
                      type: integer
                      description: Its index, starting at 0
                    name:
                      type: string
                      maxLength: 1024
                      description: Its name
                    repetition:
                      type: integer
                      description: Repetition of the step, starting at 1
                    stage:
                      description: The stage that its Upgrade has reached
                      type: string
                      enum:
                        - old
                        - mixed
                        - new
                  required:
                    - index
                    - name
                    - repetition
                resolved:
                  maxItems: 64
                  type: array
                  items:
                    type: object
                    properties:
                      step:
                        type: string
                        maxLength: 1024
                        description: Name of the step
                      repetition:
                        type: integer
                        description: Repetition of the step, starting at 1
                      kind:
                        type: string
                        maxLength: 1024
                        description: Kind of the fault
                      members:
                        maxItems: 256
                        type: array
                        items:
                          type: string
                          maxLength: 32
                        description: The targets
                      power:
                        type: integer
                        description: Their voting power
                      predicted:
                        type: string
                        enum:
                          - SafeAndLive
                          - SafeMayHalt
                        description: Whether the chain must make progress during the step
                    required:
                      - step
                      - repetition
                      - kind
                      - members
                      - power
                      - predicted
                  description: Targets of the most recent faults
                injection:
                  maxItems: 64
                  type: array
                  items:
                    type: object
                    properties:
                      step:
                        type: string
                        maxLength: 1024
                        description: Name of the step
                      repetition:
                        type: integer
                        description: Repetition of the step, starting at 1
                      kind:
                        type: string
                        maxLength: 1024
                        description: Kind of the fault
                      metric:
                        type: string
                        maxLength: 1024
                        description: What was measured
                      before:
                        type: string
                        maxLength: 1024
                        description: Before the fault
                      during:
                        type: string
                        maxLength: 1024
                        description: At the end of the fault
                      after:
                        type: string
                        maxLength: 1024
                        description: After the fault
                      bit:
                        type: boolean
                        description: The fault had its effect
                      cleared:
                        type: boolean
                        description: The fault is gone
                    required:
                      - step
                      - repetition
                      - kind
                      - metric
                      - before
                      - during
                      - after
                      - bit
                      - cleared
                  description: Measured effects of the most recent faults
                down:
                  maxItems: 256
                  type: array
                  items:
                    type: object
                    properties:
                      member:
                        type: string
                        maxLength: 32
                        description: Name of the member
                      action:
                        type: string
                        enum:
                          - Kill
                          - PodDelete
                        description: How its pod is stopped
                    required:
                      - member
                      - action
                  description: Members that have no pod until the step is over
                changes:
                  type: object
                  properties:
                    open:
                      description: The change that may be made now
                      type: string
                      enum:
                        - Rollout
                        - Join
                        - Leave
                        - Upgrade
                    rollouts:
                      type: integer
                      minimum: 0
                      description: Rollouts requested so far
                    guests:
                      type: integer
                      minimum: 0
                      description: Validators beyond those of the network's spec
                  required:
                    - rollouts
                    - guests
                  description: The rollouts, upgrades, joins and leaves of the experiment
                verdict:
                  type: string
                  enum:
                    - Passed
                    - Failed
                    - Inconclusive
                  description: Absent until the run is over
                checks:
                  maxItems: 64
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 1024
                        description: Name of the check
                      result:
                        type: string
                        enum:
                          - Pass
                          - Fail
                          - NotMeasured
                        description: Result of the check
                      observed:
                        type: string
                        maxLength: 1024
                        description: Observed value
                      limit:
                        type: string
                        maxLength: 1024
                        description: Allowed value
                      baseline:
                        type: string
                        maxLength: 1024
                        description: For a check of a step, the same figure in the baseline
                      note:
                        type: string
                        maxLength: 1024
                        description: What the observed value leaves out, or what else explains it
                    required:
                      - name
                      - result
                      - observed
                      - limit
                  description: The checks behind the verdict
                reportRef:
                  type: object
                  properties:
                    configMap:
                      type: string
                      maxLength: 253
                      description: ConfigMap with junit.xml, report.json.gz, chart.svg and report.html.gz
                  required:
                    - configMap
                  description: The report. It is deleted with this object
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
                  description: "Accepted: May the experiment run on its network? True when healthy. Injected: Did
                    every fault take effect, and was it cleared? True when healthy. Complete: Is
                    there a verdict? True when healthy. Passed: Did the network do what its protocol
                    promises? True when healthy. Reconciling: Is the run waiting or in progress?
                    False when healthy. Stalled: Has the run ended without passing? False when
                    healthy."
              default:
                observedGeneration: 0
          required:
            - spec
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 48
              message: the name must have at most 48 characters
              fieldPath: .metadata.name
