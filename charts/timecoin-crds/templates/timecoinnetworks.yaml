# Generated from operator/src/api; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  name: timecoinnetworks.timecoin.dev
spec:
  group: timecoin.dev
  scope: Namespaced
  names:
    kind: TimeCoinNetwork
    listKind: TimeCoinNetworkList
    plural: timecoinnetworks
    singular: timecoinnetwork
    shortNames:
      - tcn
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.validators.replicas
          statusReplicasPath: .status.validators.active
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Quorate
          type: string
          jsonPath: .status.conditions[?(@.type=="Quorate")].status
        - name: Margin
          type: integer
          jsonPath: .status.quorum.margin
        - name: Validators
          type: string
          jsonPath: .status.validators.summary
        - name: Doing
          type: string
          jsonPath: .status.doing
        - name: Height
          type: integer
          jsonPath: .status.chain.height
        - name: Version
          type: string
          jsonPath: .status.version.current
        - name: Seen
          type: date
          jsonPath: .status.observedAt
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Detail
          type: string
          jsonPath: .status.conditions[?(@.type=="Progressing")].message
      schema:
        openAPIV3Schema:
          type: object
          description: "A Byzantine-fault-tolerant chain: its validators, full nodes, keys and genesis."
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
                operatorClass:
                  default: default
                  description: "Which operator serves this network: the one started with this class"
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: operatorClass must stay as it is
                  type: string
                  minLength: 1
                  maxLength: 63
                suspend:
                  default: false
                  description: Stop all members at once, and with them the chain. Keys and data stay
                  type: boolean
                paused:
                  default: false
                  description: The operator changes nothing of this network, and goes on reporting its status. Only a
                    change of template.storage.deletionPolicy still takes effect
                  type: boolean
                ttl:
                  description: The operator deletes the network so long after its creation. Keys and claims follow
                    their deletion policies
                  type: string
                  maxLength: 24
                  x-kubernetes-validations:
                    - rule: self.matches(r'^(0[hms] ?)*([1-9][0-9]{0,9}
                        ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                        ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$')
                      message: must be a duration such as 500ms, 1.5s, 1m30s or 1h
                    - rule: "!self.matches(r'^(0[hms] ?)*([1-9][0-9]{0,9}
                        ?ms|([1-9][0-9]{0,6}(\\.[0-9]{1,3})?|0\\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1\
                        -9])) ?[hms])( ?[0-9]{1,4}( ?ms|(\\.[0-9]{1,3})? ?[ms]))*$') ||
                        (duration(self.replace(' ', '')) >= duration('1m') &&
                        duration(self.replace(' ', '')) <= duration('8760h'))"
                      message: must be between 1m and 8760h
                image:
                  type: object
                  properties:
                    repository:
                      type: string
                      maxLength: 255
                      x-kubernetes-validations:
                        - rule: self.matches(r'^([a-zA-Z0-9][a-zA-Z0-9.-]*(:[0-9]+)?\/)?[a-z0-9]+([._-]+[a-z0-9]+)*(\/[a-z0-9]+([._-]+[a-z0-9]+)*)*$')
                          message: must be an image without its tag, e.g. registry.example/timed
                      description: Image of the node, without its tag
                    tag:
                      type: string
                      maxLength: 128
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[A-Za-z0-9_][A-Za-z0-9._-]*$')
                          message: must be the tag of an image, e.g. 1.4.0
                      description: Tag of the image. A change reaches the members one at a time, as spec.upgrade says
                    digest:
                      description: Digest of the image. With it the pods run this very image, whatever the tag says
                      type: string
                      maxLength: 71
                      x-kubernetes-validations:
                        - rule: self.matches(r'^sha256:[0-9a-f]{64}$')
                          message: "must be sha256: and 64 hex digits, as the registry shows it"
                    pullPolicy:
                      default: IfNotPresent
                      description: When the kubelet pulls the image
                      type: string
                      enum:
                        - IfNotPresent
                        - Always
                        - Never
                    pullSecrets:
                      default: []
                      description: Secrets with the credentials of the registry, in the same namespace
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      maxItems: 8
                      type: array
                      items:
                        type: object
                        properties:
                          name:
                            type: string
                            minLength: 1
                            maxLength: 253
                            description: Name of the Secret
                        required:
                          - name
                  required:
                    - repository
                    - tag
                  description: The image that all members run
                upgrade:
                  description: How the members get a new image
                  default:
                    prepare: true
                    canary: 1
                    observe: 30s
                    hold: false
                    onDegraded: Rollback
                  type: object
                  properties:
                    prepare:
                      default: true
                      description: Pull the image on the members' workers and let it check their configuration, before any
                        member stops
                      type: boolean
                    canary:
                      default: 1
                      description: Validators that get the image first. Finality is measured after each of them
                      type: integer
                      minimum: 0
                      maximum: 100
                    observe:
                      default: 30s
                      description: How long finality is measured, before the first canary and after each
                      type: string
                      maxLength: 24
                      x-kubernetes-validations:
                        - rule: self.matches(r'^(0[hms] ?)*([1-9][0-9]{0,9}
                            ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                            ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$')
                          message: must be a duration such as 500ms, 1.5s, 1m30s or 1h
                        - rule: "!self.matches(r'^(0[hms] ?)*([1-9][0-9]{0,9}
                            ?ms|([1-9][0-9]{0,6}(\\.[0-9]{1,3})?|0\\.([1-9][0-9]{0,2}|0[1-9][0-9]?|\
                            00[1-9])) ?[hms])( ?[0-9]{1,4}( ?ms|(\\.[0-9]{1,3})? ?[ms]))*$') ||
                            (duration(self.replace(' ', '')) >= duration('1s') &&
                            duration(self.replace(' ', '')) <= duration('1h'))"
                          message: must be between 1s and 1h
                    hold:
                      default: false
                      description: Give the image to no further member beyond the canaries
                      type: boolean
                    onDegraded:
                      default: Rollback
                      description: "What happens when an updated member fails or finality degrades: all stay as they are,
                        or all return to the image of before"
                      type: string
                      enum:
                        - Hold
                        - Rollback
                    promoted:
                      description: An image, as status.upgrade.target names it. It goes on to all members in spite of hold
                        and of an earlier failure. A member that fails afterwards stops it again
                      type: string
                      maxLength: 512
                    atHeight:
                      description: Last height of the old image. All members stop after it, and go on with the new image
                        at once. There is no canary and no rollback then
                      type: integer
                      minimum: 1
                disruption:
                  description: What a planned stop must leave
                  default: {}
                  type: object
                  properties:
                    reserve:
                      description: "Further validators that may fail while one is stopped on purpose, as far as the size
                        of the set allows. A scale-down that would lower it is refused. Without it:
                        0 below 7 validators, else 1"
                      type: integer
                      minimum: 0
                      maximum: 32
                    onDrain:
                      description: "Wait: a drain evicts a validator when the others can spare it. Replace: the operator
                        itself takes the validators off a cordoned worker, and a new validator joins
                        for each whose volume cannot move. Without it: Wait"
                      type: string
                      enum:
                        - Wait
                        - Replace
                chain:
                  type: object
                  properties:
                    id:
                      type: string
                      maxLength: 48
                      x-kubernetes-validations:
                        - rule: self.matches(r'^[a-z0-9][a-z0-9-]*$')
                          message: must be lowercase letters, digits and dashes, e.g. demo-1
                      description: Id of the chain. The genesis hash covers it, and every signature covers the genesis
                        hash
                    profile:
                      type: string
                      enum:
                        - Mainnet
                        - Testnet
                        - Devnet
                      description: "Kind of network: it decides the address prefix and the ports"
                    genesis:
                      description: Where the genesis comes from
                      default:
                        create:
                          emptyBlockInterval: 1s
                          allocations: []
                      type: object
                      properties:
                        create:
                          description: The parameters of a new genesis
                          default:
                            emptyBlockInterval: 1s
                            allocations: []
                          type: object
                          properties:
                            blockInterval:
                              description: "Least time between two blocks while transactions wait. Without it: 50ms up to 31
                                validators, 1s above"
                              type: string
                              maxLength: 24
                              x-kubernetes-validations:
                                - rule: self.matches(r'^(0[hms] ?)*([1-9][0-9]{0,9}
                                    ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                                    ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$')
                                  message: must be a duration such as 500ms, 1.5s, 1m30s or 1h
                                - rule: "!self.matches(r'^(0[hms] ?)*([1-9][0-9]{0,9}
                                    ?ms|([1-9][0-9]{0,6}(\\.[0-9]{1,3})?|0\\.([1-9][0-9]{0,2}|0[1-9\
                                    ][0-9]?|00[1-9])) ?[hms])( ?[0-9]{1,4}( ?ms|(\\.[0-9]{1,3})?
                                    ?[ms]))*$') || (duration(self.replace(' ', '')) >=
                                    duration('1ms') && duration(self.replace(' ', '')) <=
                                    duration('1h'))"
                                  message: must be between 1ms and 1h
                            emptyBlockInterval:
                              default: 1s
                              description: Time between two blocks while no transaction waits
                              type: string
                              maxLength: 24
                              x-kubernetes-validations:
                                - rule: self.matches(r'^(0[hms] ?)*([1-9][0-9]{0,9}
                                    ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                                    ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$')
                                  message: must be a duration such as 500ms, 1.5s, 1m30s or 1h
                                - rule: "!self.matches(r'^(0[hms] ?)*([1-9][0-9]{0,9}
                                    ?ms|([1-9][0-9]{0,6}(\\.[0-9]{1,3})?|0\\.([1-9][0-9]{0,2}|0[1-9\
                                    ][0-9]?|00[1-9])) ?[hms])( ?[0-9]{1,4}( ?ms|(\\.[0-9]{1,3})?
                                    ?[ms]))*$') || (duration(self.replace(' ', '')) >=
                                    duration('100ms') && duration(self.replace(' ', '')) <=
                                    duration('1h'))"
                                  message: must be between 100ms and 1h
                            faultInjection:
                              description: Members can be given faults, so that experiments can run. The genesis then has coins
                                for their loads
                              type: boolean
                            allocations:
                              default: []
                              description: The coins that exist from the first block on
                              x-kubernetes-list-type: atomic
                              maxItems: 256
                              type: array
                              items:
                                type: object
                                properties:
                                  address:
                                    type: string
                                    maxLength: 38
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^TIME[01][1-9A-HJ-NP-Za-km-z]{33}$')
                                        message: must be an address of 38 characters that starts with TIME0 or TIME1, as time-cli shows it
                                    description: "Address that owns the coins: TIME0... on Testnet and Devnet, TIME1... on Mainnet"
                                  amount:
                                    type: string
                                    maxLength: 21
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^(0|[1-9][0-9]{0,11})(\.[0-9]{1,8})?$')
                                        message: must be an amount in TIME with at most 8 digits after the point, e.g. "1000.5"
                                    description: Amount in TIME, a decimal with at most 8 digits after the point
                                  coins:
                                    description: "In how many coins, each half as large as the one before. The fee of a payment is a
                                      share of the coins that it spends, so small payments want
                                      small coins. Without it: one"
                                    type: integer
                                    minimum: 1
                                    maximum: 24
                                required:
                                  - address
                                  - amount
                            externalValidators:
                              description: Validators of the genesis that others run. Each entry is what `time-cli genesis member`
                                writes
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys:
                                - name
                              maxItems: 100
                              type: array
                              items:
                                type: object
                                properties:
                                  name:
                                    type: string
                                    minLength: 1
                                    maxLength: 63
                                    description: Its name in the genesis
                                  publicKey:
                                    type: string
                                    maxLength: 64
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[0-9a-f]{64}$')
                                        message: must be 64 lowercase hex digits
                                    description: Public key of its votes
                                  nodeKey:
                                    type: string
                                    maxLength: 64
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[0-9a-f]{64}$')
                                        message: must be 64 lowercase hex digits
                                    description: Public key of its peer links
                                  possession:
                                    type: string
                                    maxLength: 128
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[0-9a-f]{128}$')
                                        message: must be 128 lowercase hex digits
                                    description: Proof that it has the validator key
                                  nodePossession:
                                    type: string
                                    maxLength: 128
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[0-9a-f]{128}$')
                                        message: must be 128 lowercase hex digits
                                    description: Proof that it has the node key
                                  owner:
                                    description: "Address that gets its bond and its rewards. Without it: that of its first validator
                                      key, also after a rotation; a Bronze one of a Devnet then has
                                      no bond"
                                    type: string
                                    maxLength: 38
                                  tier:
                                    description: Size of its bond and of its rewards
                                    type: string
                                    enum:
                                      - Bronze
                                      - Silver
                                      - Gold
                                required:
                                  - name
                                  - publicKey
                                  - nodeKey
                                  - possession
                                  - nodePossession
                            admissionKey:
                              description: "Public key that must sign the keys of each new validator. Without it: the key of the
                                treasury"
                              type: string
                              maxLength: 64
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[0-9a-f]{64}$')
                                  message: must be 64 lowercase hex digits
                            openToAll:
                              description: Whoever locks a bond may join, without an admission. Two who join and stay silent stop
                                a chain of four
                              type: boolean
                            maxSilentBlocks:
                              description: A validator that has signed none of so many blocks leaves for good, also a fenced one.
                                The operator replaces its own. Without it nobody has to leave
                              type: integer
                              minimum: 100
                              maximum: 100000000
                          x-kubernetes-validations:
                            - rule: "!has(self.admissionKey) || !has(self.openToAll) || !self.openToAll"
                              message: "a chain that is openToAll has no admissionKey: remove one of them"
                            - rule: "!has(self.blockInterval) || duration(self.blockInterval.replace(' ', '')) <=
                                duration(self.emptyBlockInterval.replace(' ', ''))"
                              message: blockInterval must not be above emptyBlockInterval
                        from:
                          description: The genesis of a chain that exists already. With it, create is not used
                          type: object
                          properties:
                            configMapRef:
                              type: object
                              properties:
                                name:
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                                  description: Name of the ConfigMap
                                key:
                                  default: genesis.json
                                  description: The file in it
                                  type: string
                                  minLength: 1
                                  maxLength: 253
                              required:
                                - name
                              description: Where the file is, in the same namespace. The operator copies it once
                            sha256:
                              type: string
                              maxLength: 64
                              x-kubernetes-validations:
                                - rule: self.matches(r'^[0-9a-f]{64}$')
                                  message: must be 64 lowercase hex digits
                              description: SHA-256 of the file, as sha256sum prints it
                          required:
                            - configMapRef
                            - sha256
                  required:
                    - id
                    - profile
                  description: What all members must agree on. It cannot be changed once the genesis is made
                  x-kubernetes-validations:
                    - rule: "self.genesis.create.allocations.all(a, a.address.startsWith(self.profile == 'Mainnet' ?
                        'TIME1' : 'TIME0'))"
                      message: addresses must start with TIME1 on Mainnet and with TIME0 elsewhere
                      fieldPath: .genesis
                    - rule: self.profile != 'Mainnet' || !has(self.genesis.create.faultInjection) ||
                        !self.genesis.create.faultInjection
                      message: faultInjection is not allowed on Mainnet
                      fieldPath: .genesis.create.faultInjection
                validators:
                  type: object
                  properties:
                    replicas:
                      type: integer
                      minimum: 0
                      maximum: 100
                      description: Number of validators. A change lets validators join or leave the running chain, one at
                        a time; `kubectl scale` sets it, too
                      x-kubernetes-validations:
                        - rule: self >= 1
                          message: must be at least 1; to stop all members, set spec.suspend to true
                    allowNoFaultTolerance:
                      default: false
                      description: Accept fewer than 4 validators. Any one of them that stops then stops the chain
                      type: boolean
                    groups:
                      description: "Groups among which the validators are split by weight. A validator never changes its
                        group: after a change here some join and others leave"
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      x-kubernetes-validations:
                        - rule: self.size() == 0 || self.exists(group, group.weight > 0)
                          message: at least one group must have a weight above 0
                      maxItems: 16
                      type: array
                      items:
                        type: object
                        properties:
                          name:
                            type: string
                            maxLength: 12
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-z][a-z0-9]{0,11}$')
                                message: must be lowercase letters and digits, e.g. rpc
                            description: Name of the group. The validators that a network had before it got groups are in "val"
                          weight:
                            default: 1
                            description: Its share of validators.replicas. With 0 all its validators leave
                            type: integer
                            minimum: 0
                            maximum: 1000
                          tier:
                            default: Bronze
                            description: Its validators lock 1, 10 or 100 bonds, and earn in that ratio. Each has one vote
                            x-kubernetes-validations:
                              - rule: self == oldSelf
                                message: tier must stay as it is; add a group with the other tier, and give this one weight 0
                            type: string
                            enum:
                              - Bronze
                              - Silver
                              - Gold
                          region:
                            description: Its pods run on no node whose label topology.kubernetes.io/region names another region
                            type: string
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$')
                                message: must be the value of a label, e.g. eu-central-1
                          template:
                            description: Where this group differs. Each part that is given takes the place of the whole part in
                              spec.template
                            type: object
                            properties:
                              metadata:
                                description: Labels and annotations of the group's pods
                                type: object
                                properties:
                                  labels:
                                    default: {}
                                    description: Labels of each pod, besides the operator's own
                                    maxProperties: 32
                                    x-kubernetes-validations:
                                      - rule: self.all(key, !key.startsWith('timecoin.dev/') && !key.startsWith('app.kubernetes.io/'))
                                        message: labels of timecoin.dev/ and app.kubernetes.io/ are the operator's own
                                    type: object
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                  annotations:
                                    default: {}
                                    description: Annotations of each pod, besides the operator's own
                                    maxProperties: 32
                                    x-kubernetes-validations:
                                      - rule: self.all(key, !key.startsWith('timecoin.dev/'))
                                        message: annotations of timecoin.dev/ are the operator's own
                                    type: object
                                    additionalProperties:
                                      type: string
                                      maxLength: 8192
                              scheduling:
                                description: Which nodes the group's pods run on
                                type: object
                                properties:
                                  nodeSelector:
                                    default: {}
                                    description: Labels that a node must have
                                    maxProperties: 32
                                    type: object
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                  affinity:
                                    description: Nodes and pods to be near to or away from, as in the spec of a pod
                                    type: object
                                    properties:
                                      nodeAffinity:
                                        description: Which nodes the pods want
                                        type: object
                                        properties:
                                          requiredDuringSchedulingIgnoredDuringExecution:
                                            description: A pod for which no node fits waits
                                            type: object
                                            properties:
                                              nodeSelectorTerms:
                                                minItems: 1
                                                maxItems: 16
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    matchExpressions:
                                                      description: Comparisons of the node's labels that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label or field
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                              - Gt
                                                              - Lt
                                                            description: How it is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                                    matchFields:
                                                      description: Comparisons of the node's fields that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label or field
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                              - Gt
                                                              - Lt
                                                            description: How it is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                                description: One of these must hold
                                                x-kubernetes-list-type: atomic
                                            required:
                                              - nodeSelectorTerms
                                          preferredDuringSchedulingIgnoredDuringExecution:
                                            description: The scheduler looks for a node with most of these
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                weight:
                                                  type: integer
                                                  minimum: 1
                                                  maximum: 100
                                                  description: How much it counts, from 1 to 100
                                                preference:
                                                  type: object
                                                  properties:
                                                    matchExpressions:
                                                      description: Comparisons of the node's labels that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label or field
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                              - Gt
                                                              - Lt
                                                            description: How it is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                                    matchFields:
                                                      description: Comparisons of the node's fields that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label or field
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                              - Gt
                                                              - Lt
                                                            description: How it is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                                  description: What the node has
                                              required:
                                                - weight
                                                - preference
                                      podAffinity:
                                        description: Which pods they want to be near
                                        type: object
                                        properties:
                                          requiredDuringSchedulingIgnoredDuringExecution:
                                            description: A pod that cannot have all of these waits
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                topologyKey:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Label of nodes that says what counts as one place
                                                labelSelector:
                                                  description: The pods that are meant
                                                  type: object
                                                  properties:
                                                    matchLabels:
                                                      description: Labels with the values that they must have
                                                      maxProperties: 16
                                                      type: object
                                                      additionalProperties:
                                                        type: string
                                                        maxLength: 63
                                                    matchExpressions:
                                                      description: Comparisons that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                            description: How the label is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                                namespaces:
                                                  description: "Their namespaces. Without it: that of the network"
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 63
                                                namespaceSelector:
                                                  description: Their namespaces, by label
                                                  type: object
                                                  properties:
                                                    matchLabels:
                                                      description: Labels with the values that they must have
                                                      maxProperties: 16
                                                      type: object
                                                      additionalProperties:
                                                        type: string
                                                        maxLength: 63
                                                    matchExpressions:
                                                      description: Comparisons that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                            description: How the label is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                              required:
                                                - topologyKey
                                          preferredDuringSchedulingIgnoredDuringExecution:
                                            description: The scheduler looks for a node with most of these
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                weight:
                                                  type: integer
                                                  minimum: 1
                                                  maximum: 100
                                                  description: How much it counts, from 1 to 100
                                                podAffinityTerm:
                                                  type: object
                                                  properties:
                                                    topologyKey:
                                                      type: string
                                                      minLength: 1
                                                      maxLength: 317
                                                      description: Label of nodes that says what counts as one place
                                                    labelSelector:
                                                      description: The pods that are meant
                                                      type: object
                                                      properties:
                                                        matchLabels:
                                                          description: Labels with the values that they must have
                                                          maxProperties: 16
                                                          type: object
                                                          additionalProperties:
                                                            type: string
                                                            maxLength: 63
                                                        matchExpressions:
                                                          description: Comparisons that must all hold
                                                          x-kubernetes-list-type: atomic
                                                          maxItems: 16
                                                          type: array
                                                          items:
                                                            type: object
                                                            properties:
                                                              key:
                                                                type: string
                                                                minLength: 1
                                                                maxLength: 317
                                                                description: Name of the label
                                                              operator:
                                                                type: string
                                                                enum:
                                                                  - In
                                                                  - NotIn
                                                                  - Exists
                                                                  - DoesNotExist
                                                                description: How the label is compared with the values
                                                              values:
                                                                description: Values for In, NotIn, Gt and Lt
                                                                x-kubernetes-list-type: atomic
                                                                maxItems: 64
                                                                type: array
                                                                items:
                                                                  type: string
                                                                  maxLength: 253
                                                            required:
                                                              - key
                                                              - operator
                                                    namespaces:
                                                      description: "Their namespaces. Without it: that of the network"
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: string
                                                        maxLength: 63
                                                    namespaceSelector:
                                                      description: Their namespaces, by label
                                                      type: object
                                                      properties:
                                                        matchLabels:
                                                          description: Labels with the values that they must have
                                                          maxProperties: 16
                                                          type: object
                                                          additionalProperties:
                                                            type: string
                                                            maxLength: 63
                                                        matchExpressions:
                                                          description: Comparisons that must all hold
                                                          x-kubernetes-list-type: atomic
                                                          maxItems: 16
                                                          type: array
                                                          items:
                                                            type: object
                                                            properties:
                                                              key:
                                                                type: string
                                                                minLength: 1
                                                                maxLength: 317
                                                                description: Name of the label
                                                              operator:
                                                                type: string
                                                                enum:
                                                                  - In
                                                                  - NotIn
                                                                  - Exists
                                                                  - DoesNotExist
                                                                description: How the label is compared with the values
                                                              values:
                                                                description: Values for In, NotIn, Gt and Lt
                                                                x-kubernetes-list-type: atomic
                                                                maxItems: 64
                                                                type: array
                                                                items:
                                                                  type: string
                                                                  maxLength: 253
                                                            required:
                                                              - key
                                                              - operator
                                                  required:
                                                    - topologyKey
                                                  description: The pods and the place
                                              required:
                                                - weight
                                                - podAffinityTerm
                                      podAntiAffinity:
                                        description: Which pods they want to be away from
                                        type: object
                                        properties:
                                          requiredDuringSchedulingIgnoredDuringExecution:
                                            description: A pod that cannot have all of these waits
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                topologyKey:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Label of nodes that says what counts as one place
                                                labelSelector:
                                                  description: The pods that are meant
                                                  type: object
                                                  properties:
                                                    matchLabels:
                                                      description: Labels with the values that they must have
                                                      maxProperties: 16
                                                      type: object
                                                      additionalProperties:
                                                        type: string
                                                        maxLength: 63
                                                    matchExpressions:
                                                      description: Comparisons that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                            description: How the label is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                                namespaces:
                                                  description: "Their namespaces. Without it: that of the network"
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 63
                                                namespaceSelector:
                                                  description: Their namespaces, by label
                                                  type: object
                                                  properties:
                                                    matchLabels:
                                                      description: Labels with the values that they must have
                                                      maxProperties: 16
                                                      type: object
                                                      additionalProperties:
                                                        type: string
                                                        maxLength: 63
                                                    matchExpressions:
                                                      description: Comparisons that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                            description: How the label is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                              required:
                                                - topologyKey
                                          preferredDuringSchedulingIgnoredDuringExecution:
                                            description: The scheduler looks for a node with most of these
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                weight:
                                                  type: integer
                                                  minimum: 1
                                                  maximum: 100
                                                  description: How much it counts, from 1 to 100
                                                podAffinityTerm:
                                                  type: object
                                                  properties:
                                                    topologyKey:
                                                      type: string
                                                      minLength: 1
                                                      maxLength: 317
                                                      description: Label of nodes that says what counts as one place
                                                    labelSelector:
                                                      description: The pods that are meant
                                                      type: object
                                                      properties:
                                                        matchLabels:
                                                          description: Labels with the values that they must have
                                                          maxProperties: 16
                                                          type: object
                                                          additionalProperties:
                                                            type: string
                                                            maxLength: 63
                                                        matchExpressions:
                                                          description: Comparisons that must all hold
                                                          x-kubernetes-list-type: atomic
                                                          maxItems: 16
                                                          type: array
                                                          items:
                                                            type: object
                                                            properties:
                                                              key:
                                                                type: string
                                                                minLength: 1
                                                                maxLength: 317
                                                                description: Name of the label
                                                              operator:
                                                                type: string
                                                                enum:
                                                                  - In
                                                                  - NotIn
                                                                  - Exists
                                                                  - DoesNotExist
                                                                description: How the label is compared with the values
                                                              values:
                                                                description: Values for In, NotIn, Gt and Lt
                                                                x-kubernetes-list-type: atomic
                                                                maxItems: 64
                                                                type: array
                                                                items:
                                                                  type: string
                                                                  maxLength: 253
                                                            required:
                                                              - key
                                                              - operator
                                                    namespaces:
                                                      description: "Their namespaces. Without it: that of the network"
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: string
                                                        maxLength: 63
                                                    namespaceSelector:
                                                      description: Their namespaces, by label
                                                      type: object
                                                      properties:
                                                        matchLabels:
                                                          description: Labels with the values that they must have
                                                          maxProperties: 16
                                                          type: object
                                                          additionalProperties:
                                                            type: string
                                                            maxLength: 63
                                                        matchExpressions:
                                                          description: Comparisons that must all hold
                                                          x-kubernetes-list-type: atomic
                                                          maxItems: 16
                                                          type: array
                                                          items:
                                                            type: object
                                                            properties:
                                                              key:
                                                                type: string
                                                                minLength: 1
                                                                maxLength: 317
                                                                description: Name of the label
                                                              operator:
                                                                type: string
                                                                enum:
                                                                  - In
                                                                  - NotIn
                                                                  - Exists
                                                                  - DoesNotExist
                                                                description: How the label is compared with the values
                                                              values:
                                                                description: Values for In, NotIn, Gt and Lt
                                                                x-kubernetes-list-type: atomic
                                                                maxItems: 64
                                                                type: array
                                                                items:
                                                                  type: string
                                                                  maxLength: 253
                                                            required:
                                                              - key
                                                              - operator
                                                  required:
                                                    - topologyKey
                                                  description: The pods and the place
                                              required:
                                                - weight
                                                - podAffinityTerm
                                  tolerations:
                                    default: []
                                    description: Taints of nodes that the pods put up with
                                    x-kubernetes-list-type: atomic
                                    maxItems: 32
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        key:
                                          description: "Taint that is tolerated. Without it: every taint"
                                          type: string
                                          maxLength: 317
                                        operator:
                                          description: "Whether the taint's value matters. Without it: Equal"
                                          type: string
                                          enum:
                                            - Exists
                                            - Equal
                                        value:
                                          description: Value of the taint, for Equal
                                          type: string
                                          maxLength: 63
                                        effect:
                                          description: "Effect that is tolerated. Without it: all"
                                          type: string
                                          enum:
                                            - NoSchedule
                                            - PreferNoSchedule
                                            - NoExecute
                                        tolerationSeconds:
                                          description: "How long NoExecute is tolerated. Without it: for ever"
                                          type: integer
                                          minimum: 0
                                  topologySpread:
                                    description: "Over what the members of one role are spread evenly: nodes, zones, regions"
                                    x-kubernetes-list-type: map
                                    x-kubernetes-list-map-keys:
                                      - topologyKey
                                    default:
                                      - topologyKey: kubernetes.io/hostname
                                    maxItems: 8
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        maxSkew:
                                          default: 1
                                          description: By how many members the fullest place may be ahead of the emptiest
                                          type: integer
                                          minimum: 1
                                          maximum: 100
                                        topologyKey:
                                          type: string
                                          minLength: 1
                                          maxLength: 317
                                          description: Label of nodes that says what may fail at once, e.g. topology.kubernetes.io/zone
                                          x-kubernetes-validations:
                                            - rule: self.matches(r'^([a-z0-9.-]+/)?[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$')
                                              message: must be the name of a label, e.g. kubernetes.io/hostname
                                        whenUnsatisfiable:
                                          default: ScheduleAnyway
                                          description: Whether a pod that would break it is placed anyway, or waits
                                          type: string
                                          enum:
                                            - ScheduleAnyway
                                            - DoNotSchedule
                                      required:
                                        - topologyKey
                                  priorityClassName:
                                    default: ""
                                    description: PriorityClass of the pods. Empty means the default of the cluster
                                    type: string
                                    maxLength: 253
                              resources:
                                description: CPU and memory of the group's pods
                                type: object
                                properties:
                                  requests:
                                    description: What the scheduler reserves for each pod
                                    default:
                                      cpu: 100m
                                      memory: 256Mi
                                    type: object
                                    properties:
                                      cpu:
                                        description: CPU that a pod is promised
                                        default: 100m
                                        x-kubernetes-int-or-string: true
                                        maxLength: 24
                                        pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                        minimum: 0
                                      memory:
                                        description: Memory that a pod is promised
                                        default: 256Mi
                                        x-kubernetes-int-or-string: true
                                        maxLength: 24
                                        pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                        minimum: 0
                                  limits:
                                    description: What each pod may use at most
                                    default:
                                      memory: 512Mi
                                    type: object
                                    properties:
                                      cpu:
                                        description: CPU that a pod may use at most. Without it there is no limit
                                        x-kubernetes-int-or-string: true
                                        maxLength: 24
                                        pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                        minimum: 0
                                      memory:
                                        description: Memory that a pod may use at most. The heap of the node is held to 70 % of it
                                        default: 512Mi
                                        x-kubernetes-int-or-string: true
                                        maxLength: 24
                                        pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                        minimum: 0
                              storage:
                                description: The claims of the group. What is not given is as in spec.template
                                type: object
                                properties:
                                  size:
                                    description: Size of the claims
                                    x-kubernetes-int-or-string: true
                                    maxLength: 24
                                    pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                    minimum: 0
                                  className:
                                    description: StorageClass of the claims
                                    type: string
                                    maxLength: 253
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^([a-z0-9]([a-z0-9.-]*[a-z0-9])?)?$')
                                        message: must be the name of a StorageClass, e.g. fast
                                      - rule: self == oldSelf
                                        message: "template.storage.className must stay as it is: a claim cannot change its class"
                        required:
                          - name
                        x-kubernetes-validations:
                          - rule: (has(self.template) && has(self.template.storage) && has(self.template.storage.className)) ==
                              (has(oldSelf.template) && has(oldSelf.template.storage) &&
                              has(oldSelf.template.storage.className))
                            message: "template.storage.className must stay as it is: a claim cannot change its class"
                          - rule: self.name != 'val' || (self.tier == 'Bronze' && !(has(self.template) &&
                              has(self.template.storage) && has(self.template.storage.className)))
                            message: group val is Bronze and has the class of spec.template; make another group for another tier
                              or class
                    members:
                      description: Exceptions for single validators
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      default: []
                      maxItems: 100
                      type: array
                      items:
                        type: object
                        properties:
                          name:
                            type: string
                            maxLength: 16
                            x-kubernetes-validations:
                              - rule: self.matches(r'^val-(0|[1-9][0-9]*)$')
                                message: must be the name of a validator, e.g. val-2
                            description: Name of the validator
                          state:
                            default: Run
                            description: Stop fences it, once the chain can spare it. It keeps its key, data and vote. Leave
                              takes it off the chain for good, and keeps a fence that it has.
                              Another validator joins in its place, unless replicas is lowered
                            type: string
                            enum:
                              - Run
                              - Stop
                              - Leave
                          image:
                            description: Image of this validator, in the place of spec.image. It is checked before the validator
                              stops. An upgrade passes this validator over
                            type: string
                            maxLength: 512
                            x-kubernetes-validations:
                              - rule: self.matches(r'^[a-zA-Z0-9][a-zA-Z0-9._:/-]*:[A-Za-z0-9_][A-Za-z0-9._-]*(@sha256:[0-9a-f]{64})?$')
                                message: must be an image with its tag, e.g. registry.example/timed:1.4.1
                          resources:
                            description: CPU and memory of this validator, in the place of those of its group
                            type: object
                            properties:
                              requests:
                                description: What the scheduler reserves for each pod
                                default:
                                  cpu: 100m
                                  memory: 256Mi
                                type: object
                                properties:
                                  cpu:
                                    description: CPU that a pod is promised
                                    default: 100m
                                    x-kubernetes-int-or-string: true
                                    maxLength: 24
                                    pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                    minimum: 0
                                  memory:
                                    description: Memory that a pod is promised
                                    default: 256Mi
                                    x-kubernetes-int-or-string: true
                                    maxLength: 24
                                    pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                    minimum: 0
                              limits:
                                description: What each pod may use at most
                                default:
                                  memory: 512Mi
                                type: object
                                properties:
                                  cpu:
                                    description: CPU that a pod may use at most. Without it there is no limit
                                    x-kubernetes-int-or-string: true
                                    maxLength: 24
                                    pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                    minimum: 0
                                  memory:
                                    description: Memory that a pod may use at most. The heap of the node is held to 70 % of it
                                    default: 512Mi
                                    x-kubernetes-int-or-string: true
                                    maxLength: 24
                                    pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                    minimum: 0
                        required:
                          - name
                    membership:
                      description: How validators join and leave a running chain
                      default:
                        mode: Treasury
                      type: object
                      properties:
                        mode:
                          default: Treasury
                          description: "Who sends register, ready and exit. Treasury: the operator. Manual: you, and
                            ScaleRefused says which is due"
                          type: string
                          enum:
                            - Treasury
                            - Manual
                        admissions:
                          description: Admissions of new validators, where the treasury's key is not the admission key of the
                            chain. ScaleRefused says which is due
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          maxItems: 100
                          type: array
                          items:
                            type: object
                            properties:
                              name:
                                type: string
                                minLength: 1
                                maxLength: 32
                                description: Name of the validator, e.g. val-4
                              signature:
                                type: string
                                maxLength: 128
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^[0-9a-f]{128}$')
                                    message: must be 128 lowercase hex digits
                                description: What `time-cli validator admit` printed for its keys
                            required:
                              - name
                              - signature
                        treasurySecretRef:
                          description: Secret whose treasury.json is the key that pays for joins and leaves. A new genesis
                            waits for it. Without it the operator makes NETWORK-treasury, and gives
                            it coins in a new genesis of a Testnet or Devnet
                          type: object
                          properties:
                            name:
                              type: string
                              minLength: 1
                              maxLength: 253
                              description: Name of the Secret
                          required:
                            - name
                    keys:
                      description: The keys of the members. Each is made once and never again
                      x-kubernetes-validations:
                        - rule: self.deletionPolicy == oldSelf.deletionPolicy
                          message: keys.deletionPolicy cannot change, because the operator never writes to a key Secret. To
                            keep the keys, delete the network with --cascade=orphan and apply it
                            again with Retain
                      default:
                        source: Generate
                        deletionPolicy: Retain
                      type: object
                      properties:
                        source:
                          default: Generate
                          description: Who makes the keys of validators. With Import the operator makes none, and waits for
                            each Secret NETWORK-MEMBER-keys
                          type: string
                          enum:
                            - Generate
                            - Import
                        deletionPolicy:
                          default: Retain
                          description: What happens to the key Secrets when the network is deleted. Keys that it has taken
                            over from an earlier network always stay. So does the treasury of a
                            chain with external validators
                          type: string
                          enum:
                            - Retain
                            - Delete
                  required:
                    - replicas
                  description: The members that vote
                fullNodes:
                  description: Groups of full nodes
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  default: []
                  maxItems: 16
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 12
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[a-z][a-z0-9]{0,11}$')
                            message: must be lowercase letters and digits, e.g. rpc
                          - rule: self != 'val'
                            message: the name must not be "val", which is the group of the validators
                        description: Name of the group. Its members are NAME-0, NAME-1 and so on
                      replicas:
                        description: Number of full nodes. They follow the chain and serve RPC, and do not vote. Without it
                          the TimeCoinGroup NETWORK-NAME has the number, for `kubectl scale` or an
                          autoscaler
                        type: integer
                        minimum: 0
                        maximum: 50
                      region:
                        description: Its pods run on no node whose label topology.kubernetes.io/region names another region
                        type: string
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$')
                            message: must be the value of a label, e.g. eu-central-1
                      template:
                        description: Where this group differs. Each part that is given takes the place of the whole part in
                          spec.template
                        type: object
                        properties:
                          metadata:
                            description: Labels and annotations of the group's pods
                            type: object
                            properties:
                              labels:
                                default: {}
                                description: Labels of each pod, besides the operator's own
                                maxProperties: 32
                                x-kubernetes-validations:
                                  - rule: self.all(key, !key.startsWith('timecoin.dev/') && !key.startsWith('app.kubernetes.io/'))
                                    message: labels of timecoin.dev/ and app.kubernetes.io/ are the operator's own
                                type: object
                                additionalProperties:
                                  type: string
                                  maxLength: 63
                              annotations:
                                default: {}
                                description: Annotations of each pod, besides the operator's own
                                maxProperties: 32
                                x-kubernetes-validations:
                                  - rule: self.all(key, !key.startsWith('timecoin.dev/'))
                                    message: annotations of timecoin.dev/ are the operator's own
                                type: object
                                additionalProperties:
                                  type: string
                                  maxLength: 8192
                          scheduling:
                            description: Which nodes the group's pods run on
                            type: object
                            properties:
                              nodeSelector:
                                default: {}
                                description: Labels that a node must have
                                maxProperties: 32
                                type: object
                                additionalProperties:
                                  type: string
                                  maxLength: 63
                              affinity:
                                description: Nodes and pods to be near to or away from, as in the spec of a pod
                                type: object
                                properties:
                                  nodeAffinity:
                                    description: Which nodes the pods want
                                    type: object
                                    properties:
                                      requiredDuringSchedulingIgnoredDuringExecution:
                                        description: A pod for which no node fits waits
                                        type: object
                                        properties:
                                          nodeSelectorTerms:
                                            minItems: 1
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                matchExpressions:
                                                  description: Comparisons of the node's labels that must all hold
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        minLength: 1
                                                        maxLength: 317
                                                        description: Name of the label or field
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                          - Gt
                                                          - Lt
                                                        description: How it is compared with the values
                                                      values:
                                                        description: Values for In, NotIn, Gt and Lt
                                                        x-kubernetes-list-type: atomic
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 253
                                                    required:
                                                      - key
                                                      - operator
                                                matchFields:
                                                  description: Comparisons of the node's fields that must all hold
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        minLength: 1
                                                        maxLength: 317
                                                        description: Name of the label or field
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                          - Gt
                                                          - Lt
                                                        description: How it is compared with the values
                                                      values:
                                                        description: Values for In, NotIn, Gt and Lt
                                                        x-kubernetes-list-type: atomic
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 253
                                                    required:
                                                      - key
                                                      - operator
                                            description: One of these must hold
                                            x-kubernetes-list-type: atomic
                                        required:
                                          - nodeSelectorTerms
                                      preferredDuringSchedulingIgnoredDuringExecution:
                                        description: The scheduler looks for a node with most of these
                                        x-kubernetes-list-type: atomic
                                        maxItems: 16
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            weight:
                                              type: integer
                                              minimum: 1
                                              maximum: 100
                                              description: How much it counts, from 1 to 100
                                            preference:
                                              type: object
                                              properties:
                                                matchExpressions:
                                                  description: Comparisons of the node's labels that must all hold
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        minLength: 1
                                                        maxLength: 317
                                                        description: Name of the label or field
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                          - Gt
                                                          - Lt
                                                        description: How it is compared with the values
                                                      values:
                                                        description: Values for In, NotIn, Gt and Lt
                                                        x-kubernetes-list-type: atomic
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 253
                                                    required:
                                                      - key
                                                      - operator
                                                matchFields:
                                                  description: Comparisons of the node's fields that must all hold
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        minLength: 1
                                                        maxLength: 317
                                                        description: Name of the label or field
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                          - Gt
                                                          - Lt
                                                        description: How it is compared with the values
                                                      values:
                                                        description: Values for In, NotIn, Gt and Lt
                                                        x-kubernetes-list-type: atomic
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 253
                                                    required:
                                                      - key
                                                      - operator
                                              description: What the node has
                                          required:
                                            - weight
                                            - preference
                                  podAffinity:
                                    description: Which pods they want to be near
                                    type: object
                                    properties:
                                      requiredDuringSchedulingIgnoredDuringExecution:
                                        description: A pod that cannot have all of these waits
                                        x-kubernetes-list-type: atomic
                                        maxItems: 16
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            topologyKey:
                                              type: string
                                              minLength: 1
                                              maxLength: 317
                                              description: Label of nodes that says what counts as one place
                                            labelSelector:
                                              description: The pods that are meant
                                              type: object
                                              properties:
                                                matchLabels:
                                                  description: Labels with the values that they must have
                                                  maxProperties: 16
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                    maxLength: 63
                                                matchExpressions:
                                                  description: Comparisons that must all hold
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        minLength: 1
                                                        maxLength: 317
                                                        description: Name of the label
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                        description: How the label is compared with the values
                                                      values:
                                                        description: Values for In, NotIn, Gt and Lt
                                                        x-kubernetes-list-type: atomic
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 253
                                                    required:
                                                      - key
                                                      - operator
                                            namespaces:
                                              description: "Their namespaces. Without it: that of the network"
                                              x-kubernetes-list-type: atomic
                                              maxItems: 16
                                              type: array
                                              items:
                                                type: string
                                                maxLength: 63
                                            namespaceSelector:
                                              description: Their namespaces, by label
                                              type: object
                                              properties:
                                                matchLabels:
                                                  description: Labels with the values that they must have
                                                  maxProperties: 16
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                    maxLength: 63
                                                matchExpressions:
                                                  description: Comparisons that must all hold
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        minLength: 1
                                                        maxLength: 317
                                                        description: Name of the label
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                        description: How the label is compared with the values
                                                      values:
                                                        description: Values for In, NotIn, Gt and Lt
                                                        x-kubernetes-list-type: atomic
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 253
                                                    required:
                                                      - key
                                                      - operator
                                          required:
                                            - topologyKey
                                      preferredDuringSchedulingIgnoredDuringExecution:
                                        description: The scheduler looks for a node with most of these
                                        x-kubernetes-list-type: atomic
                                        maxItems: 16
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            weight:
                                              type: integer
                                              minimum: 1
                                              maximum: 100
                                              description: How much it counts, from 1 to 100
                                            podAffinityTerm:
                                              type: object
                                              properties:
                                                topologyKey:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Label of nodes that says what counts as one place
                                                labelSelector:
                                                  description: The pods that are meant
                                                  type: object
                                                  properties:
                                                    matchLabels:
                                                      description: Labels with the values that they must have
                                                      maxProperties: 16
                                                      type: object
                                                      additionalProperties:
                                                        type: string
                                                        maxLength: 63
                                                    matchExpressions:
                                                      description: Comparisons that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                            description: How the label is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                                namespaces:
                                                  description: "Their namespaces. Without it: that of the network"
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 63
                                                namespaceSelector:
                                                  description: Their namespaces, by label
                                                  type: object
                                                  properties:
                                                    matchLabels:
                                                      description: Labels with the values that they must have
                                                      maxProperties: 16
                                                      type: object
                                                      additionalProperties:
                                                        type: string
                                                        maxLength: 63
                                                    matchExpressions:
                                                      description: Comparisons that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                            description: How the label is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                              required:
                                                - topologyKey
                                              description: The pods and the place
                                          required:
                                            - weight
                                            - podAffinityTerm
                                  podAntiAffinity:
                                    description: Which pods they want to be away from
                                    type: object
                                    properties:
                                      requiredDuringSchedulingIgnoredDuringExecution:
                                        description: A pod that cannot have all of these waits
                                        x-kubernetes-list-type: atomic
                                        maxItems: 16
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            topologyKey:
                                              type: string
                                              minLength: 1
                                              maxLength: 317
                                              description: Label of nodes that says what counts as one place
                                            labelSelector:
                                              description: The pods that are meant
                                              type: object
                                              properties:
                                                matchLabels:
                                                  description: Labels with the values that they must have
                                                  maxProperties: 16
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                    maxLength: 63
                                                matchExpressions:
                                                  description: Comparisons that must all hold
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        minLength: 1
                                                        maxLength: 317
                                                        description: Name of the label
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                        description: How the label is compared with the values
                                                      values:
                                                        description: Values for In, NotIn, Gt and Lt
                                                        x-kubernetes-list-type: atomic
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 253
                                                    required:
                                                      - key
                                                      - operator
                                            namespaces:
                                              description: "Their namespaces. Without it: that of the network"
                                              x-kubernetes-list-type: atomic
                                              maxItems: 16
                                              type: array
                                              items:
                                                type: string
                                                maxLength: 63
                                            namespaceSelector:
                                              description: Their namespaces, by label
                                              type: object
                                              properties:
                                                matchLabels:
                                                  description: Labels with the values that they must have
                                                  maxProperties: 16
                                                  type: object
                                                  additionalProperties:
                                                    type: string
                                                    maxLength: 63
                                                matchExpressions:
                                                  description: Comparisons that must all hold
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: object
                                                    properties:
                                                      key:
                                                        type: string
                                                        minLength: 1
                                                        maxLength: 317
                                                        description: Name of the label
                                                      operator:
                                                        type: string
                                                        enum:
                                                          - In
                                                          - NotIn
                                                          - Exists
                                                          - DoesNotExist
                                                        description: How the label is compared with the values
                                                      values:
                                                        description: Values for In, NotIn, Gt and Lt
                                                        x-kubernetes-list-type: atomic
                                                        maxItems: 64
                                                        type: array
                                                        items:
                                                          type: string
                                                          maxLength: 253
                                                    required:
                                                      - key
                                                      - operator
                                          required:
                                            - topologyKey
                                      preferredDuringSchedulingIgnoredDuringExecution:
                                        description: The scheduler looks for a node with most of these
                                        x-kubernetes-list-type: atomic
                                        maxItems: 16
                                        type: array
                                        items:
                                          type: object
                                          properties:
                                            weight:
                                              type: integer
                                              minimum: 1
                                              maximum: 100
                                              description: How much it counts, from 1 to 100
                                            podAffinityTerm:
                                              type: object
                                              properties:
                                                topologyKey:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Label of nodes that says what counts as one place
                                                labelSelector:
                                                  description: The pods that are meant
                                                  type: object
                                                  properties:
                                                    matchLabels:
                                                      description: Labels with the values that they must have
                                                      maxProperties: 16
                                                      type: object
                                                      additionalProperties:
                                                        type: string
                                                        maxLength: 63
                                                    matchExpressions:
                                                      description: Comparisons that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                            description: How the label is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                                namespaces:
                                                  description: "Their namespaces. Without it: that of the network"
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 16
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 63
                                                namespaceSelector:
                                                  description: Their namespaces, by label
                                                  type: object
                                                  properties:
                                                    matchLabels:
                                                      description: Labels with the values that they must have
                                                      maxProperties: 16
                                                      type: object
                                                      additionalProperties:
                                                        type: string
                                                        maxLength: 63
                                                    matchExpressions:
                                                      description: Comparisons that must all hold
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 16
                                                      type: array
                                                      items:
                                                        type: object
                                                        properties:
                                                          key:
                                                            type: string
                                                            minLength: 1
                                                            maxLength: 317
                                                            description: Name of the label
                                                          operator:
                                                            type: string
                                                            enum:
                                                              - In
                                                              - NotIn
                                                              - Exists
                                                              - DoesNotExist
                                                            description: How the label is compared with the values
                                                          values:
                                                            description: Values for In, NotIn, Gt and Lt
                                                            x-kubernetes-list-type: atomic
                                                            maxItems: 64
                                                            type: array
                                                            items:
                                                              type: string
                                                              maxLength: 253
                                                        required:
                                                          - key
                                                          - operator
                                              required:
                                                - topologyKey
                                              description: The pods and the place
                                          required:
                                            - weight
                                            - podAffinityTerm
                              tolerations:
                                default: []
                                description: Taints of nodes that the pods put up with
                                x-kubernetes-list-type: atomic
                                maxItems: 32
                                type: array
                                items:
                                  type: object
                                  properties:
                                    key:
                                      description: "Taint that is tolerated. Without it: every taint"
                                      type: string
                                      maxLength: 317
                                    operator:
                                      description: "Whether the taint's value matters. Without it: Equal"
                                      type: string
                                      enum:
                                        - Exists
                                        - Equal
                                    value:
                                      description: Value of the taint, for Equal
                                      type: string
                                      maxLength: 63
                                    effect:
                                      description: "Effect that is tolerated. Without it: all"
                                      type: string
                                      enum:
                                        - NoSchedule
                                        - PreferNoSchedule
                                        - NoExecute
                                    tolerationSeconds:
                                      description: "How long NoExecute is tolerated. Without it: for ever"
                                      type: integer
                                      minimum: 0
                              topologySpread:
                                description: "Over what the members of one role are spread evenly: nodes, zones, regions"
                                x-kubernetes-list-type: map
                                x-kubernetes-list-map-keys:
                                  - topologyKey
                                default:
                                  - topologyKey: kubernetes.io/hostname
                                maxItems: 8
                                type: array
                                items:
                                  type: object
                                  properties:
                                    maxSkew:
                                      default: 1
                                      description: By how many members the fullest place may be ahead of the emptiest
                                      type: integer
                                      minimum: 1
                                      maximum: 100
                                    topologyKey:
                                      type: string
                                      minLength: 1
                                      maxLength: 317
                                      description: Label of nodes that says what may fail at once, e.g. topology.kubernetes.io/zone
                                      x-kubernetes-validations:
                                        - rule: self.matches(r'^([a-z0-9.-]+/)?[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$')
                                          message: must be the name of a label, e.g. kubernetes.io/hostname
                                    whenUnsatisfiable:
                                      default: ScheduleAnyway
                                      description: Whether a pod that would break it is placed anyway, or waits
                                      type: string
                                      enum:
                                        - ScheduleAnyway
                                        - DoNotSchedule
                                  required:
                                    - topologyKey
                              priorityClassName:
                                default: ""
                                description: PriorityClass of the pods. Empty means the default of the cluster
                                type: string
                                maxLength: 253
                          resources:
                            description: CPU and memory of the group's pods
                            type: object
                            properties:
                              requests:
                                description: What the scheduler reserves for each pod
                                default:
                                  cpu: 100m
                                  memory: 256Mi
                                type: object
                                properties:
                                  cpu:
                                    description: CPU that a pod is promised
                                    default: 100m
                                    x-kubernetes-int-or-string: true
                                    maxLength: 24
                                    pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                    minimum: 0
                                  memory:
                                    description: Memory that a pod is promised
                                    default: 256Mi
                                    x-kubernetes-int-or-string: true
                                    maxLength: 24
                                    pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                    minimum: 0
                              limits:
                                description: What each pod may use at most
                                default:
                                  memory: 512Mi
                                type: object
                                properties:
                                  cpu:
                                    description: CPU that a pod may use at most. Without it there is no limit
                                    x-kubernetes-int-or-string: true
                                    maxLength: 24
                                    pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                    minimum: 0
                                  memory:
                                    description: Memory that a pod may use at most. The heap of the node is held to 70 % of it
                                    default: 512Mi
                                    x-kubernetes-int-or-string: true
                                    maxLength: 24
                                    pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                    minimum: 0
                          storage:
                            description: The claims of the group. What is not given is as in spec.template
                            type: object
                            properties:
                              size:
                                description: Size of the claims
                                x-kubernetes-int-or-string: true
                                maxLength: 24
                                pattern: ^\+?([0-9]+\.?[0-9]*|\.[0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][+-]?[0-9]{1,2})?$
                                minimum: 0
                              className:
                                description: StorageClass of the claims
                                type: string
                                maxLength: 253
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^([a-z0-9]([a-z0-9.-]*[a-z0-9])?)?$')
                                    message: must be the name of a StorageClass, e.g. fast
                                  - rule: self == oldSelf
                                    message: "template.storage.className must stay as it is: a claim cannot change its class"
                      startFrom:
                        description: "Where a new member of the group begins. Snapshot: with the newest state of its peers,
                          and without old blocks. Without it: Genesis"
                        type: string
                        enum:
                          - Genesis
                          - Snapshot
                    required:
                      - name
                    x-kubernetes-validations:
                      - rule: (has(self.template) && has(self.template.storage) && has(self.template.storage.className)) ==
                          (has(oldSelf.template) && has(oldSelf.template.storage) &&
                          has(oldSelf.template.storage.className))
                        message: "template.storage.className must stay as it is: a claim cannot change its class"
                template:
                  description: What the pods and claims of all members look like
                  default:
                    metadata:
                      labels: {}
                      annotations: {}
                    scheduling:
                      nodeSelector: {}
                      tolerations: []
                      topologySpread:
                        - topologyKey: kubernetes.io/hostname
                      priorityClassName: ""
                    resources:
                      requests:
                        cpu: 100m
                        memory: 256Mi
                      limits:
                        memory: 512Mi
                    storage:
                      size: 10Gi
                      className: ""
                      deletionPolicy: Retain
                  type: object
                  properties:
                    metadata:
                      description: Labels and annotations of each pod
                      default:
                        labels: {}
                        annotations: {}
                      type: object
                      properties:
                        labels:
                          default: {}
                          description: Labels of each pod, besides the operator's own
                          maxProperties: 32
                          x-kubernetes-validations:
                            - rule: self.all(key, !key.startsWith('timecoin.dev/') && !key.startsWith('app.kubernetes.io/'))
                              message: labels of timecoin.dev/ and app.kubernetes.io/ are the operator's own
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 63
                        annotations:
                          default: {}
                          description: Annotations of each pod, besides the operator's own
                          maxProperties: 32
                          x-kubernetes-validations:
                            - rule: self.all(key, !key.startsWith('timecoin.dev/'))
                              message: annotations of timecoin.dev/ are the operator's own
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 8192
                    scheduling:
                      description: Which nodes the pods run on
                      default:
                        nodeSelector: {}
                        tolerations: []
                        topologySpread:
                          - topologyKey: kubernetes.io/hostname
                        priorityClassName: ""
                      type: object
                      properties:
                        nodeSelector:
                          default: {}
                          description: Labels that a node must have
                          maxProperties: 32
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 63
                        affinity:
                          description: Nodes and pods to be near to or away from, as in the spec of a pod
                          type: object
                          properties:
                            nodeAffinity:
                              description: Which nodes the pods want
                              type: object
                              properties:
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  description: A pod for which no node fits waits
                                  type: object
                                  properties:
                                    nodeSelectorTerms:
                                      minItems: 1
                                      maxItems: 16
                                      type: array
                                      items:
                                        type: object
                                        properties:
                                          matchExpressions:
                                            description: Comparisons of the node's labels that must all hold
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Name of the label or field
                                                operator:
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                    - Gt
                                                    - Lt
                                                  description: How it is compared with the values
                                                values:
                                                  description: Values for In, NotIn, Gt and Lt
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 64
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 253
                                              required:
                                                - key
                                                - operator
                                          matchFields:
                                            description: Comparisons of the node's fields that must all hold
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Name of the label or field
                                                operator:
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                    - Gt
                                                    - Lt
                                                  description: How it is compared with the values
                                                values:
                                                  description: Values for In, NotIn, Gt and Lt
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 64
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 253
                                              required:
                                                - key
                                                - operator
                                      description: One of these must hold
                                      x-kubernetes-list-type: atomic
                                  required:
                                    - nodeSelectorTerms
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  description: The scheduler looks for a node with most of these
                                  x-kubernetes-list-type: atomic
                                  maxItems: 16
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      weight:
                                        type: integer
                                        minimum: 1
                                        maximum: 100
                                        description: How much it counts, from 1 to 100
                                      preference:
                                        type: object
                                        properties:
                                          matchExpressions:
                                            description: Comparisons of the node's labels that must all hold
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Name of the label or field
                                                operator:
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                    - Gt
                                                    - Lt
                                                  description: How it is compared with the values
                                                values:
                                                  description: Values for In, NotIn, Gt and Lt
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 64
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 253
                                              required:
                                                - key
                                                - operator
                                          matchFields:
                                            description: Comparisons of the node's fields that must all hold
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Name of the label or field
                                                operator:
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                    - Gt
                                                    - Lt
                                                  description: How it is compared with the values
                                                values:
                                                  description: Values for In, NotIn, Gt and Lt
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 64
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 253
                                              required:
                                                - key
                                                - operator
                                        description: What the node has
                                    required:
                                      - weight
                                      - preference
                            podAffinity:
                              description: Which pods they want to be near
                              type: object
                              properties:
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  description: A pod that cannot have all of these waits
                                  x-kubernetes-list-type: atomic
                                  maxItems: 16
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      topologyKey:
                                        type: string
                                        minLength: 1
                                        maxLength: 317
                                        description: Label of nodes that says what counts as one place
                                      labelSelector:
                                        description: The pods that are meant
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Labels with the values that they must have
                                            maxProperties: 16
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 63
                                          matchExpressions:
                                            description: Comparisons that must all hold
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Name of the label
                                                operator:
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                  description: How the label is compared with the values
                                                values:
                                                  description: Values for In, NotIn, Gt and Lt
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 64
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 253
                                              required:
                                                - key
                                                - operator
                                      namespaces:
                                        description: "Their namespaces. Without it: that of the network"
                                        x-kubernetes-list-type: atomic
                                        maxItems: 16
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 63
                                      namespaceSelector:
                                        description: Their namespaces, by label
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Labels with the values that they must have
                                            maxProperties: 16
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 63
                                          matchExpressions:
                                            description: Comparisons that must all hold
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Name of the label
                                                operator:
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                  description: How the label is compared with the values
                                                values:
                                                  description: Values for In, NotIn, Gt and Lt
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 64
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 253
                                              required:
                                                - key
                                                - operator
                                    required:
                                      - topologyKey
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  description: The scheduler looks for a node with most of these
                                  x-kubernetes-list-type: atomic
                                  maxItems: 16
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      weight:
                                        type: integer
                                        minimum: 1
                                        maximum: 100
                                        description: How much it counts, from 1 to 100
                                      podAffinityTerm:
                                        type: object
                                        properties:
                                          topologyKey:
                                            type: string
                                            minLength: 1
                                            maxLength: 317
                                            description: Label of nodes that says what counts as one place
                                          labelSelector:
                                            description: The pods that are meant
                                            type: object
                                            properties:
                                              matchLabels:
                                                description: Labels with the values that they must have
                                                maxProperties: 16
                                                type: object
                                                additionalProperties:
                                                  type: string
                                                  maxLength: 63
                                              matchExpressions:
                                                description: Comparisons that must all hold
                                                x-kubernetes-list-type: atomic
                                                maxItems: 16
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                      minLength: 1
                                                      maxLength: 317
                                                      description: Name of the label
                                                    operator:
                                                      type: string
                                                      enum:
                                                        - In
                                                        - NotIn
                                                        - Exists
                                                        - DoesNotExist
                                                      description: How the label is compared with the values
                                                    values:
                                                      description: Values for In, NotIn, Gt and Lt
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 64
                                                      type: array
                                                      items:
                                                        type: string
                                                        maxLength: 253
                                                  required:
                                                    - key
                                                    - operator
                                          namespaces:
                                            description: "Their namespaces. Without it: that of the network"
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: string
                                              maxLength: 63
                                          namespaceSelector:
                                            description: Their namespaces, by label
                                            type: object
                                            properties:
                                              matchLabels:
                                                description: Labels with the values that they must have
                                                maxProperties: 16
                                                type: object
                                                additionalProperties:
                                                  type: string
                                                  maxLength: 63
                                              matchExpressions:
                                                description: Comparisons that must all hold
                                                x-kubernetes-list-type: atomic
                                                maxItems: 16
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                      minLength: 1
                                                      maxLength: 317
                                                      description: Name of the label
                                                    operator:
                                                      type: string
                                                      enum:
                                                        - In
                                                        - NotIn
                                                        - Exists
                                                        - DoesNotExist
                                                      description: How the label is compared with the values
                                                    values:
                                                      description: Values for In, NotIn, Gt and Lt
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 64
                                                      type: array
                                                      items:
                                                        type: string
                                                        maxLength: 253
                                                  required:
                                                    - key
                                                    - operator
                                        required:
                                          - topologyKey
                                        description: The pods and the place
                                    required:
                                      - weight
                                      - podAffinityTerm
                            podAntiAffinity:
                              description: Which pods they want to be away from
                              type: object
                              properties:
                                requiredDuringSchedulingIgnoredDuringExecution:
                                  description: A pod that cannot have all of these waits
                                  x-kubernetes-list-type: atomic
                                  maxItems: 16
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      topologyKey:
                                        type: string
                                        minLength: 1
                                        maxLength: 317
                                        description: Label of nodes that says what counts as one place
                                      labelSelector:
                                        description: The pods that are meant
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Labels with the values that they must have
                                            maxProperties: 16
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 63
                                          matchExpressions:
                                            description: Comparisons that must all hold
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Name of the label
                                                operator:
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                  description: How the label is compared with the values
                                                values:
                                                  description: Values for In, NotIn, Gt and Lt
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 64
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 253
                                              required:
                                                - key
                                                - operator
                                      namespaces:
                                        description: "Their namespaces. Without it: that of the network"
                                        x-kubernetes-list-type: atomic
                                        maxItems: 16
                                        type: array
                                        items:
                                          type: string
                                          maxLength: 63
                                      namespaceSelector:
                                        description: Their namespaces, by label
                                        type: object
                                        properties:
                                          matchLabels:
                                            description: Labels with the values that they must have
                                            maxProperties: 16
                                            type: object
                                            additionalProperties:
                                              type: string
                                              maxLength: 63
                                          matchExpressions:
                                            description: Comparisons that must all hold
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: object
                                              properties:
                                                key:
                                                  type: string
                                                  minLength: 1
                                                  maxLength: 317
                                                  description: Name of the label
                                                operator:
                                                  type: string
                                                  enum:
                                                    - In
                                                    - NotIn
                                                    - Exists
                                                    - DoesNotExist
                                                  description: How the label is compared with the values
                                                values:
                                                  description: Values for In, NotIn, Gt and Lt
                                                  x-kubernetes-list-type: atomic
                                                  maxItems: 64
                                                  type: array
                                                  items:
                                                    type: string
                                                    maxLength: 253
                                              required:
                                                - key
                                                - operator
                                    required:
                                      - topologyKey
                                preferredDuringSchedulingIgnoredDuringExecution:
                                  description: The scheduler looks for a node with most of these
                                  x-kubernetes-list-type: atomic
                                  maxItems: 16
                                  type: array
                                  items:
                                    type: object
                                    properties:
                                      weight:
                                        type: integer
                                        minimum: 1
                                        maximum: 100
                                        description: How much it counts, from 1 to 100
                                      podAffinityTerm:
                                        type: object
                                        properties:
                                          topologyKey:
                                            type: string
                                            minLength: 1
                                            maxLength: 317
                                            description: Label of nodes that says what counts as one place
                                          labelSelector:
                                            description: The pods that are meant
                                            type: object
                                            properties:
                                              matchLabels:
                                                description: Labels with the values that they must have
                                                maxProperties: 16
                                                type: object
                                                additionalProperties:
                                                  type: string
                                                  maxLength: 63
                                              matchExpressions:
                                                description: Comparisons that must all hold
                                                x-kubernetes-list-type: atomic
                                                maxItems: 16
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                      minLength: 1
                                                      maxLength: 317
                                                      description: Name of the label
                                                    operator:
                                                      type: string
                                                      enum:
                                                        - In
                                                        - NotIn
                                                        - Exists
                                                        - DoesNotExist
                                                      description: How the label is compared with the values
                                                    values:
                                                      description: Values for In, NotIn, Gt and Lt
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 64
                                                      type: array
                                                      items:
                                                        type: string
                                                        maxLength: 253
                                                  required:
                                                    - key
                                                    - operator
                                          namespaces:
                                            description: "Their namespaces. Without it: that of the network"
                                            x-kubernetes-list-type: atomic
                                            maxItems: 16
                                            type: array
                                            items:
                                              type: string
                                              maxLength: 63
                                          namespaceSelector:
                                            description: Their namespaces, by label
                                            type: object
                                            properties:
                                              matchLabels:
                                                description: Labels with the values that they must have
                                                maxProperties: 16
                                                type: object
                                                additionalProperties:
                                                  type: string
                                                  maxLength: 63
                                              matchExpressions:
                                                description: Comparisons that must all hold
                                                x-kubernetes-list-type: atomic
                                                maxItems: 16
                                                type: array
                                                items:
                                                  type: object
                                                  properties:
                                                    key:
                                                      type: string
                                                      minLength: 1
                                                      maxLength: 317
                                                      description: Name of the label
                                                    operator:
                                                      type: string
                                                      enum:
                                                        - In
                                                        - NotIn
                                                        - Exists
                                                        - DoesNotExist
                                                      description: How the label is compared with the values
                                                    values:
                                                      description: Values for In, NotIn, Gt and Lt
                                                      x-kubernetes-list-type: atomic
                                                      maxItems: 64
                                                      type: array
                                                      items:
                                                        type: string
                                                        maxLength: 253
                                                  required:
                                                    - key
                                                    - operator
                                        required:
                                          - topologyKey
                                        description: The pods and the place
                                    required:
                                      - weight
                                      - podAffinityTerm
                        tolerations:
                          default: []
                          description: Taints of nodes that the pods put up with
                          x-kubernetes-list-type: atomic
                          maxItems: 32
                          type: array
                          items:
                            type: object
                            properties:
                              key:
                                description: "Taint that is tolerated. Without it: every taint"
                                type: string
                                maxLength: 317
                              operator:
                                description: "Whether the taint's value matters. Without it: Equal"
                                type: string
                                enum:
                                  - Exists
                                  - Equal
                              value:
                                description: Value of the taint, for Equal
                                type: string
                                maxLength: 63
                              effect:
                                description: "Effect that is tolerated. Without it: all"
                                type: string
                                enum:
                                  - NoSchedule
                                  - PreferNoSchedule
                                  - NoExecute
                              tolerationSeconds:
                                description: "How long NoExecute is tolerated. Without it: for ever"
                                type: integer
                                minimum: 0
                        topologySpread:
                          description: "Over what the members of one role are spread evenly: nodes, zones, regions"
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - topologyKey
                          default:
                            - topologyKey: kubernetes.io/hostname
                          maxItems: 8
                          type: array
                          items:
                            type: object
                            properties:
                              maxSkew:
                                default: 1
                                description: By how many members the fullest place may be ahead of the emptiest
                                type: integer
                                minimum: 1
                                maximum: 100
                              topologyKey:
                                type: string
                                minLength: 1
                                maxLength: 317
                                description: Label of nodes that says what may fail at once, e.g. topology.kubernetes.io/zone
                                x-kubernetes-validations:
                                  - rule: self.matches(r'^([a-z0-9.-]+/)?[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$')
                                    message: must be the name of a label, e.g. kubernetes.io/hostname
                              whenUnsatisfiable:
                                default: ScheduleAnyway
                                description: Whether a pod that would break it is placed anyway, or waits
                                type: string
                                enum:
                                  - ScheduleAnyway
                                  - DoNotSchedule
                            required:
                              - topologyKey
                        priorityClassName:
                          default: ""
                          description: PriorityClass of the pods. Empty means the default of the cluster
                          type: string
                          maxLength: 253
                    resources:
                      description: CPU and memory of each pod
                      default:
                        requests:
                          cpu: 100m
                          memory: 256Mi
                        limits:
                          memory: 512Mi
                      type: object
                      properties:
                        requests:
                          description: What the scheduler reserves for each pod
                          default:
                            cpu: 100m
                            memory: 256Mi
                          type: object
                          properties:
                            cpu:
                              description: CPU that a pod is promised
                              default: 100m
                              x-kubernetes-int-or-string: true
                              maxLength: 24
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                                  message: must be a quantity, e.g. 500m, "0.5" or 2
                            memory:
                              description: Memory that a pod is promised
                              default: 256Mi
                              x-kubernetes-int-or-string: true
                              maxLength: 24
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                                  message: must be a quantity, e.g. 512Mi, 0.5Gi or 1G
                        limits:
                          description: What each pod may use at most
                          default:
                            memory: 512Mi
                          type: object
                          properties:
                            cpu:
                              description: CPU that a pod may use at most. Without it there is no limit
                              x-kubernetes-int-or-string: true
                              maxLength: 24
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('0')) >= 0
                                  message: must be a quantity, e.g. 500m, "0.5" or 2
                            memory:
                              description: Memory that a pod may use at most. The heap of the node is held to 70 % of it
                              default: 512Mi
                              x-kubernetes-int-or-string: true
                              maxLength: 24
                              x-kubernetes-validations:
                                - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('256Mi')) >= 0
                                  message: must be a quantity of at least 256Mi, e.g. 512Mi, 0.5Gi or 1G
                      x-kubernetes-validations:
                        - rule: "!isQuantity(string(self.requests.memory)) || !isQuantity(string(self.limits.memory)) ||
                            quantity(string(self.requests.memory)).compareTo(quantity(string(self.l\
                            imits.memory))) <= 0"
                          message: requests.memory must not be above limits.memory
                        - rule: "!has(self.limits.cpu) || !isQuantity(string(self.requests.cpu)) ||
                            !isQuantity(string(self.limits.cpu)) ||
                            quantity(string(self.requests.cpu)).compareTo(quantity(string(self.limi\
                            ts.cpu))) <= 0"
                          message: requests.cpu must not be above limits.cpu
                    storage:
                      description: The claim of each member
                      default:
                        size: 10Gi
                        className: ""
                        deletionPolicy: Retain
                      type: object
                      properties:
                        size:
                          description: Size of each member's claim. It can grow where the StorageClass allows it, and never
                            shrink
                          default: 10Gi
                          x-kubernetes-int-or-string: true
                          maxLength: 24
                          x-kubernetes-validations:
                            - rule: isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('512Mi')) >= 0
                              message: must be a quantity of at least 512Mi, e.g. 10Gi or 0.5Ti
                        className:
                          default: ""
                          description: StorageClass of the claims. Empty means the default of the cluster
                          type: string
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches(r'^([a-z0-9]([a-z0-9.-]*[a-z0-9])?)?$')
                              message: must be the name of a StorageClass, e.g. fast
                        deletionPolicy:
                          default: Retain
                          description: What happens to claims and genesis when the network is deleted, and to the claim of a
                            full node that is removed
                          type: string
                          enum:
                            - Retain
                            - Delete
                expose:
                  description: Who reaches the members from outside
                  default:
                    rpc:
                      type: ClusterIP
                      servedBy: All
                      annotations: {}
                    metrics:
                      from:
                        - namespaceSelector: {}
                          podSelector:
                            matchLabels:
                              app.kubernetes.io/name: prometheus
                  type: object
                  properties:
                    rpc:
                      description: How clients reach RPC
                      default:
                        type: ClusterIP
                        servedBy: All
                        annotations: {}
                      type: object
                      properties:
                        type:
                          default: ClusterIP
                          description: "Type of the Service NETWORK-rpc. RPC has no authentication: whoever reaches it may use
                            it"
                          type: string
                          enum:
                            - ClusterIP
                            - NodePort
                            - LoadBalancer
                        servedBy:
                          default: All
                          description: Which members answer clients. FullNodes spares the validators
                          type: string
                          enum:
                            - All
                            - FullNodes
                        annotations:
                          default: {}
                          description: Annotations of the Service, e.g. for the load balancer of a cloud
                          maxProperties: 32
                          x-kubernetes-validations:
                            - rule: self.all(key, !key.startsWith('timecoin.dev/'))
                              message: annotations of timecoin.dev/ are the operator's own
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 8192
                        idleTimeout:
                          description: "How long a member keeps an idle connection open. It must be above the idle timeout of
                            the load balancer. Without it: the node's default, 620s. A change
                            restarts the members. A node image without the key rpc.idleTimeoutMs
                            does not start with it"
                          type: string
                          maxLength: 24
                          x-kubernetes-validations:
                            - rule: self.matches(r'^(0[hms] ?)*([1-9][0-9]{0,9}
                                ?ms|([1-9][0-9]{0,6}(\.[0-9]{1,3})?|0\.([1-9][0-9]{0,2}|0[1-9][0-9]?|00[1-9]))
                                ?[hms])( ?[0-9]{1,4}( ?ms|(\.[0-9]{1,3})? ?[ms]))*$')
                              message: must be a duration such as 500ms, 1.5s, 1m30s or 1h
                            - rule: "!self.matches(r'^(0[hms] ?)*([1-9][0-9]{0,9}
                                ?ms|([1-9][0-9]{0,6}(\\.[0-9]{1,3})?|0\\.([1-9][0-9]{0,2}|0[1-9][0-\
                                9]?|00[1-9])) ?[hms])( ?[0-9]{1,4}( ?ms|(\\.[0-9]{1,3})? ?[ms]))*$')
                                || (duration(self.replace(' ', '')) >= duration('1s') &&
                                duration(self.replace(' ', '')) <= duration('24h'))"
                              message: must be between 1s and 24h
                        ipFamilyPolicy:
                          description: IP families of the Service. Without it a new Service has the cluster's first family,
                            and an existing one keeps what it has. Members restart if they have to
                            listen on IPv6 for it
                          type: string
                          enum:
                            - SingleStack
                            - PreferDualStack
                            - RequireDualStack
                        ingress:
                          description: An Ingress before the Service
                          type: object
                          properties:
                            host:
                              type: string
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches(r'^(\*\.)?[a-z0-9]([a-z0-9.-]*[a-z0-9])?$')
                                  message: must be a DNS name, e.g. rpc.example.org
                              description: Name under which clients call RPC
                            className:
                              default: ""
                              description: IngressClass. Empty means the default of the cluster
                              type: string
                              maxLength: 253
                            tlsSecretName:
                              default: ""
                              description: Secret with the certificate of the host. Empty means without TLS
                              type: string
                              maxLength: 253
                            annotations:
                              default: {}
                              description: Annotations of the Ingress, e.g. for cert-manager
                              maxProperties: 32
                              x-kubernetes-validations:
                                - rule: self.all(key, !key.startsWith('timecoin.dev/'))
                                  message: annotations of timecoin.dev/ are the operator's own
                              type: object
                              additionalProperties:
                                type: string
                                maxLength: 8192
                          required:
                            - host
                        from:
                          description: "Who may call RPC besides the pods of this namespace. Without it: nobody else, or
                            everybody where type or ingress expose it"
                          x-kubernetes-list-type: atomic
                          maxItems: 32
                          type: array
                          items:
                            type: object
                            properties:
                              podSelector:
                                description: "Pods by label. Without namespaceSelector: of the network's own namespace"
                                type: object
                                properties:
                                  matchLabels:
                                    description: Labels with the values that they must have
                                    maxProperties: 16
                                    type: object
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                  matchExpressions:
                                    description: Comparisons that must all hold
                                    x-kubernetes-list-type: atomic
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 317
                                          description: Name of the label
                                        operator:
                                          type: string
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                          description: How the label is compared with the values
                                        values:
                                          description: Values for In, NotIn, Gt and Lt
                                          x-kubernetes-list-type: atomic
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 253
                                      required:
                                        - key
                                        - operator
                              namespaceSelector:
                                description: Namespaces by label. {} means all
                                type: object
                                properties:
                                  matchLabels:
                                    description: Labels with the values that they must have
                                    maxProperties: 16
                                    type: object
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                  matchExpressions:
                                    description: Comparisons that must all hold
                                    x-kubernetes-list-type: atomic
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 317
                                          description: Name of the label
                                        operator:
                                          type: string
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                          description: How the label is compared with the values
                                        values:
                                          description: Values for In, NotIn, Gt and Lt
                                          x-kubernetes-list-type: atomic
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 253
                                      required:
                                        - key
                                        - operator
                              ipBlock:
                                description: Addresses outside of the cluster
                                type: object
                                properties:
                                  cidr:
                                    type: string
                                    maxLength: 43
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[0-9a-fA-F.:]+\/[0-9]{1,3}$')
                                        message: must be a range of addresses, e.g. 192.0.2.0/24
                                    description: Range of addresses
                                  except:
                                    description: Ranges within it that are left out
                                    x-kubernetes-list-type: atomic
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: string
                                      maxLength: 43
                                required:
                                  - cidr
                            x-kubernetes-validations:
                              - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                                message: a peer is either an ipBlock, or pods by podSelector and namespaceSelector
                    p2p:
                      description: How other nodes reach the members. Without it the members only dial out
                      type: object
                      properties:
                        from:
                          maxItems: 32
                          type: array
                          items:
                            type: object
                            properties:
                              podSelector:
                                description: "Pods by label. Without namespaceSelector: of the network's own namespace"
                                type: object
                                properties:
                                  matchLabels:
                                    description: Labels with the values that they must have
                                    maxProperties: 16
                                    type: object
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                  matchExpressions:
                                    description: Comparisons that must all hold
                                    x-kubernetes-list-type: atomic
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 317
                                          description: Name of the label
                                        operator:
                                          type: string
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                          description: How the label is compared with the values
                                        values:
                                          description: Values for In, NotIn, Gt and Lt
                                          x-kubernetes-list-type: atomic
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 253
                                      required:
                                        - key
                                        - operator
                              namespaceSelector:
                                description: Namespaces by label. {} means all
                                type: object
                                properties:
                                  matchLabels:
                                    description: Labels with the values that they must have
                                    maxProperties: 16
                                    type: object
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                  matchExpressions:
                                    description: Comparisons that must all hold
                                    x-kubernetes-list-type: atomic
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 317
                                          description: Name of the label
                                        operator:
                                          type: string
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                          description: How the label is compared with the values
                                        values:
                                          description: Values for In, NotIn, Gt and Lt
                                          x-kubernetes-list-type: atomic
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 253
                                      required:
                                        - key
                                        - operator
                              ipBlock:
                                description: Addresses outside of the cluster
                                type: object
                                properties:
                                  cidr:
                                    type: string
                                    maxLength: 43
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[0-9a-fA-F.:]+\/[0-9]{1,3}$')
                                        message: must be a range of addresses, e.g. 192.0.2.0/24
                                    description: Range of addresses
                                  except:
                                    description: Ranges within it that are left out
                                    x-kubernetes-list-type: atomic
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: string
                                      maxLength: 43
                                required:
                                  - cidr
                            x-kubernetes-validations:
                              - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                                message: a peer is either an ipBlock, or pods by podSelector and namespaceSelector
                          description: Who may dial the members besides each other
                          x-kubernetes-list-type: atomic
                      required:
                        - from
                    metrics:
                      description: How metrics are read
                      default:
                        from:
                          - namespaceSelector: {}
                            podSelector:
                              matchLabels:
                                app.kubernetes.io/name: prometheus
                      type: object
                      properties:
                        from:
                          default:
                            - namespaceSelector: {}
                              podSelector:
                                matchLabels:
                                  app.kubernetes.io/name: prometheus
                          description: Who may read metrics and status besides the operator
                          x-kubernetes-list-type: atomic
                          maxItems: 32
                          type: array
                          items:
                            type: object
                            properties:
                              podSelector:
                                description: "Pods by label. Without namespaceSelector: of the network's own namespace"
                                type: object
                                properties:
                                  matchLabels:
                                    description: Labels with the values that they must have
                                    maxProperties: 16
                                    type: object
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                  matchExpressions:
                                    description: Comparisons that must all hold
                                    x-kubernetes-list-type: atomic
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 317
                                          description: Name of the label
                                        operator:
                                          type: string
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                          description: How the label is compared with the values
                                        values:
                                          description: Values for In, NotIn, Gt and Lt
                                          x-kubernetes-list-type: atomic
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 253
                                      required:
                                        - key
                                        - operator
                              namespaceSelector:
                                description: Namespaces by label. {} means all
                                type: object
                                properties:
                                  matchLabels:
                                    description: Labels with the values that they must have
                                    maxProperties: 16
                                    type: object
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                  matchExpressions:
                                    description: Comparisons that must all hold
                                    x-kubernetes-list-type: atomic
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: object
                                      properties:
                                        key:
                                          type: string
                                          minLength: 1
                                          maxLength: 317
                                          description: Name of the label
                                        operator:
                                          type: string
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                          description: How the label is compared with the values
                                        values:
                                          description: Values for In, NotIn, Gt and Lt
                                          x-kubernetes-list-type: atomic
                                          maxItems: 64
                                          type: array
                                          items:
                                            type: string
                                            maxLength: 253
                                      required:
                                        - key
                                        - operator
                              ipBlock:
                                description: Addresses outside of the cluster
                                type: object
                                properties:
                                  cidr:
                                    type: string
                                    maxLength: 43
                                    x-kubernetes-validations:
                                      - rule: self.matches(r'^[0-9a-fA-F.:]+\/[0-9]{1,3}$')
                                        message: must be a range of addresses, e.g. 192.0.2.0/24
                                    description: Range of addresses
                                  except:
                                    description: Ranges within it that are left out
                                    x-kubernetes-list-type: atomic
                                    maxItems: 16
                                    type: array
                                    items:
                                      type: string
                                      maxLength: 43
                                required:
                                  - cidr
                            x-kubernetes-validations:
                              - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                                message: a peer is either an ipBlock, or pods by podSelector and namespaceSelector
                platform:
                  description: What the cluster requires of the pods, if the operator cannot detect it
                  type: object
                  properties:
                    runAsUser:
                      description: "UID of all pods. Without it: the first that OpenShift assigns to the namespace, or
                        else 1000. A change restarts the members"
                      type: integer
                      minimum: 1
                      maximum: 2147483647
                    egress:
                      description: "When the operator's NetworkPolicies have egress rules. Always also denies all other
                        egress. Without it, or with Auto: if other NetworkPolicies restrict the
                        egress of the pods"
                      type: string
                      enum:
                        - Auto
                        - Always
                        - Never
                    clusterRanges:
                      description: Pod addresses outside the private ranges. Members apply no limits or bans by address
                        there. A change restarts the members
                      x-kubernetes-list-type: atomic
                      maxItems: 16
                      type: array
                      items:
                        type: string
                        maxLength: 43
                        x-kubernetes-validations:
                          - rule: self.matches(r'^[0-9a-fA-F.:]+\/[0-9]{1,3}$')
                            message: must be a range of addresses, e.g. 198.18.0.0/15
                    jobMetadata:
                      description: "Labels and annotations of the pods that run to completion: runners, tasks and image
                        checks. They override those of template.metadata"
                      type: object
                      properties:
                        labels:
                          default: {}
                          description: Labels of each pod, besides the operator's own
                          maxProperties: 32
                          x-kubernetes-validations:
                            - rule: self.all(key, !key.startsWith('timecoin.dev/') && !key.startsWith('app.kubernetes.io/'))
                              message: labels of timecoin.dev/ and app.kubernetes.io/ are the operator's own
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 63
                        annotations:
                          default: {}
                          description: Annotations of each pod, besides the operator's own
                          maxProperties: 32
                          x-kubernetes-validations:
                            - rule: self.all(key, !key.startsWith('timecoin.dev/'))
                              message: annotations of timecoin.dev/ are the operator's own
                          type: object
                          additionalProperties:
                            type: string
                            maxLength: 8192
                externalPeers:
                  description: Nodes outside of this network that every member dials, NODEID@HOST:PORT each. A change
                    restarts the members
                  x-kubernetes-list-type: atomic
                  maxItems: 16
                  type: array
                  items:
                    type: string
                    maxLength: 300
                    x-kubernetes-validations:
                      - rule: self.matches(r'^[0-9a-f]{40}@([a-z0-9][a-z0-9.-]*|\[[0-9a-f:]+\]):[1-9][0-9]{0,4}$')
                        message: must be NODEID@HOST:PORT, with a node id of 40 hex digits
                latency:
                  description: Delays between the validators, as if they stood in these regions, or in those of their
                    groups. It needs faultInjection. A change restarts nobody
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
                chaos:
                  description: What experiments may do. None runs unless the genesis has faultInjection
                  default:
                    policy: WithinBudget
                  type: object
                  properties:
                    policy:
                      default: WithinBudget
                      description: "WithinBudget: faults that leave a quorum. AllowQuorumLoss: also faults that stop the
                        chain, eject validators for good, or wipe or damage disks. A stricter policy
                        ends a run that it forbids"
                      type: string
                      enum:
                        - Forbidden
                        - WithinBudget
                        - AllowQuorumLoss
                logLevel:
                  description: "Least level that the members log. Without it: info. A change restarts them"
                  type: string
                  enum:
                    - debug
                    - info
                    - warn
                    - error
                restartedAt:
                  description: A new time restarts all members, one after the other and never at the cost of the
                    quorum. Taking it away restarts nobody
                  format: date-time
                  type: string
                  maxLength: 40
              required:
                - image
                - chain
                - validators
              x-kubernetes-validations:
                - rule: self.validators.keys.deletionPolicy == 'Retain' || self.template.storage.deletionPolicy ==
                    'Delete'
                  message: "claims cannot be kept without the keys that they belong to: set
                    template.storage.deletionPolicy to Delete, or validators.keys.deletionPolicy to
                    Retain. To change the latter, delete the network with --cascade=orphan and apply
                    it again"
                - rule: "self.validators.replicas < 1 || self.validators.replicas +
                    (has(self.chain.genesis.create.externalValidators) ?
                    self.chain.genesis.create.externalValidators.size() : 0) >= 4 ||
                    self.validators.allowNoFaultTolerance || has(self.chain.genesis.from)"
                  message: replicas must be at least 4, because fewer tolerate no fault; set allowNoFaultTolerance to
                    accept that. External validators count, too
                  fieldPath: .validators
                - rule: "!has(self.chain.genesis.from) || (self.chain.genesis.create.allocations.size() +
                    (has(self.chain.genesis.create.externalValidators) ?
                    self.chain.genesis.create.externalValidators.size() : 0) == 0 &&
                    !has(self.chain.genesis.create.blockInterval) &&
                    !(has(self.chain.genesis.create.faultInjection) &&
                    self.chain.genesis.create.faultInjection) &&
                    !(has(self.chain.genesis.create.admissionKey) ||
                    has(self.chain.genesis.create.openToAll) ||
                    has(self.chain.genesis.create.maxSilentBlocks)) &&
                    self.chain.genesis.create.emptyBlockInterval == '1s')"
                  message: "a genesis is either created or taken from a ConfigMap: remove create or from"
                  fieldPath: .chain.genesis
                - rule: "!has(self.chain.genesis.from) || self.validators.keys.source == 'Import'"
                  message: a genesis from a ConfigMap needs validators.keys.source Import
                  fieldPath: .validators.keys.source
                - rule: "!(has(self.chain.genesis.create.faultInjection) && self.chain.genesis.create.faultInjection)
                    || (has(self.chain.genesis.create.externalValidators) ?
                    self.chain.genesis.create.externalValidators.size() : 0) == 0"
                  message: faultInjection needs a chain without external validators
                  fieldPath: .chain.genesis.create.faultInjection
            status:
              type: object
              properties:
                observedGeneration:
                  description: Generation of the spec that this status is about
                  type: integer
                  minimum: 0
                observedAt:
                  description: When the operator looked last. It moves at least once a minute; where it does not, the
                    status is stale
                  type: string
                  maxLength: 40
                  format: date-time
                doing:
                  description: "For people: what the operator does, or what is wrong. Complete if all is well"
                  type: string
                  maxLength: 128
                chain:
                  description: The chain, as its members report it. Once this is there, spec.chain cannot be changed
                  type: object
                  properties:
                    genesisHash:
                      description: "Hash of the genesis: the identity of the chain. Absent while it is made"
                      type: string
                      maxLength: 64
                    height:
                      type: integer
                      minimum: 0
                      description: Height that more than a third of the validators here have reached
                    observedAt:
                      description: When height was read
                      type: string
                      maxLength: 40
                      format: date-time
                    decidedHeight:
                      type: integer
                      minimum: 0
                      description: Highest height that more than a third of the validators have reported at any time. It
                        never falls
                    trustedBlock:
                      description: HEIGHT:HASH of a recent block that more than a third of the validators have. A member
                        without blocks trusts it
                      type: string
                      maxLength: 90
                endpoints:
                  description: Where clients call. Ready says whether somebody answers
                  type: object
                  properties:
                    rpc:
                      type: string
                      maxLength: 200
                      description: URL of JSON-RPC within the cluster
                    ingress:
                      description: URL of JSON-RPC through the Ingress
                      type: string
                      maxLength: 300
                  required:
                    - rpc
                expiresAt:
                  description: When spec.ttl is over, and the network is deleted
                  type: string
                  maxLength: 40
                  format: date-time
                quorum:
                  description: Whether blocks can be decided, and how many validators may still fail
                  type: object
                  properties:
                    total:
                      type: integer
                      minimum: 0
                      description: Voting power of all validators of the chain
                    needed:
                      type: integer
                      minimum: 0
                      description: Voting power that decides a block
                    signing:
                      type: integer
                      minimum: 0
                      description: Voting power that signed within the last 3 heights
                    margin:
                      type: integer
                      description: signing minus needed. Below 0 no block is decided
                    reserve:
                      type: integer
                      minimum: 0
                      description: Further validators that may fail during a planned disruption
                    allowedDisruptions:
                      type: integer
                      minimum: 0
                      description: Members that may be stopped now
                  required:
                    - total
                    - needed
                    - signing
                    - margin
                    - reserve
                    - allowedDisruptions
                validators:
                  description: The validators, counted
                  type: object
                  properties:
                    active:
                      type: integer
                      minimum: 0
                      description: Members that vote, as the chain says
                    replicas:
                      type: integer
                      minimum: 0
                      description: "Deprecated: use active, which is the same number"
                    ready:
                      type: integer
                      minimum: 0
                      description: Of these, pods that are ready
                    updated:
                      type: integer
                      minimum: 0
                      description: Of these, pods that run the current spec, are ready and sign
                    summary:
                      description: "For people: ready/active, e.g. 3/4"
                      type: string
                      maxLength: 16
                  required:
                    - active
                    - ready
                    - updated
                groups:
                  description: Each group of members, counted
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  maxItems: 48
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                        maxLength: 12
                        description: Name of the group
                      role:
                        type: string
                        enum:
                          - Validator
                          - FullNode
                        description: What its members do
                      desired:
                        type: integer
                        minimum: 0
                        description: Members that the spec asks for
                      ready:
                        type: integer
                        minimum: 0
                        description: Pods that are ready
                      updated:
                        type: integer
                        minimum: 0
                        description: Pods that run the current spec, are ready, and sign where they have a vote
                    required:
                      - name
                      - role
                      - desired
                      - ready
                      - updated
                version:
                  description: The version that runs and the one that is wanted
                  type: object
                  properties:
                    current:
                      type: string
                      maxLength: 128
                      description: Image tag that all members run. It stays while a member restarts, and is empty while
                        they have different ones
                    target:
                      type: string
                      maxLength: 128
                      description: Image tag of the spec
                  required:
                    - current
                    - target
                upgrade:
                  description: Which member is to run which image. Absent until all have decided blocks with one image
                  type: object
                  properties:
                    stable:
                      type: string
                      maxLength: 512
                      description: The image with which all members last decided blocks
                    target:
                      description: The image of the spec, while that is another one
                      type: string
                      maxLength: 512
                    stage:
                      description: How far the target has come
                      type: string
                      enum:
                        - Preparing
                        - Rolling
                        - Degraded
                        - RollingBack
                        - RolledBack
                        - AwaitingHeight
                        - Switching
                    assigned:
                      description: Members that are to run another image than the stable one
                      x-kubernetes-list-type: atomic
                      maxItems: 900
                      type: array
                      items:
                        type: object
                        properties:
                          image:
                            type: string
                            maxLength: 512
                            description: The target, or an earlier one
                          members:
                            maxItems: 900
                            type: array
                            items:
                              type: string
                              maxLength: 32
                            description: Their names
                            x-kubernetes-list-type: atomic
                        required:
                          - image
                          - members
                    stopHeight:
                      description: Members with the stable image stop after this height
                      type: integer
                      minimum: 0
                    failure:
                      description: Why the upgrade was stopped
                      type: string
                      maxLength: 512
                    promoted:
                      description: Whether spec.upgrade.promoted has taken effect
                      type: boolean
                    wasDeciding:
                      description: Whether blocks were decided since the spec named the target; with stopHeight, above
                        that height
                      type: boolean
                    baseline:
                      description: The chain before the first canary
                      type: object
                      properties:
                        intervalMs:
                          type: integer
                          minimum: 0
                          description: Mean time between two blocks
                        finalityMs:
                          description: Mean time until a transaction was final. Absent where there were too few
                          type: integer
                          minimum: 0
                      required:
                        - intervalMs
                    reading:
                      description: A validator's counters when this period began
                      type: object
                      properties:
                        podUID:
                          type: string
                          maxLength: 64
                          description: UID of the pod that was read
                        atMs:
                          type: integer
                          minimum: 0
                          description: When, in milliseconds since the Unix epoch
                        height:
                          type: integer
                          minimum: 0
                          description: Its height
                        transactions:
                          type: integer
                          minimum: 0
                          description: Transactions that it has seen become final
                        waitedMs:
                          type: integer
                          minimum: 0
                          description: Sum of the times that they waited
                      required:
                        - podUID
                        - atMs
                        - height
                        - transactions
                        - waitedMs
                    slowPeriods:
                      description: Periods in a row that were slower than the baseline
                      type: integer
                      minimum: 0
                    canariesPassed:
                      description: Canaries with which the chain kept its pace
                      type: integer
                      minimum: 0
                  required:
                    - stable
                pinnedImages:
                  description: Images with the digest that their check pods resolved. The members run these
                  x-kubernetes-list-type: atomic
                  maxItems: 902
                  type: array
                  items:
                    type: string
                    maxLength: 512
                disruptions:
                  description: Open permits to stop a member. The operator alone writes them, and all of them at once
                  x-kubernetes-list-type: atomic
                  maxItems: 32
                  type: array
                  items:
                    type: object
                    properties:
                      id:
                        type: string
                        maxLength: 64
                        description: Name of this permit
                      kind:
                        type: string
                        enum:
                          - Rollout
                        description: Why the member is stopped
                      member:
                        type: string
                        maxLength: 32
                        description: The one member that may stop
                      podUID:
                        type: string
                        maxLength: 64
                        description: UID of the one pod that may be evicted
                      since:
                        type: string
                        maxLength: 40
                        format: date-time
                        description: When the permit was given
                      deadline:
                        type: string
                        maxLength: 40
                        format: date-time
                        description: From when on the permit is reported as overdue
                    required:
                      - id
                      - kind
                      - member
                      - podUID
                      - since
                      - deadline
                experiment:
                  type: object
                  properties:
                    name:
                      type: string
                      maxLength: 253
                      description: Name of the TimeCoinChaos object
                    uid:
                      type: string
                      maxLength: 64
                      description: Its UID
                    deadline:
                      type: string
                      maxLength: 40
                      format: date-time
                      description: When the permit ends at the latest
                    members:
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        maxLength: 32
                      description: The members that it may hit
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
                      description: The rollouts, joins and leaves of the experiment
                    generation:
                      description: Of the spec, where the experiment makes changes. Another one ends it
                      type: integer
                    latency:
                      description: Hash of spec.latency when the run began
                      type: string
                      maxLength: 64
                  required:
                    - name
                    - uid
                    - deadline
                    - members
                    - down
                  description: The permit of the experiment that runs. Rollouts and scaling that are not its own wait
                    for it, and so do drains
                task:
                  type: object
                  properties:
                    name:
                      type: string
                      maxLength: 253
                      description: Name of the TimeCoinTask
                    uid:
                      type: string
                      maxLength: 64
                      description: Its UID
                    action:
                      type: string
                      enum:
                        - RotateKey
                        - Snapshot
                        - Restore
                        - RecoverQuorum
                      description: What it does
                    members:
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        maxLength: 32
                      description: The members that it works on
                    held:
                      maxItems: 100
                      type: array
                      items:
                        type: string
                        maxLength: 32
                      description: Of these, the ones that have no pod now
                    bySnapshot:
                      description: Its member starts from a snapshot of its peers
                      type: boolean
                    nextKeyNumber:
                      description: Its member starts with the key of this number beside its own
                      type: integer
                      minimum: 2
                    isRotating:
                      description: The change of a key may be on its way to the chain
                      type: boolean
                    endsAt:
                      description: When the permit ends, where its task was deleted in that time
                      type: string
                      maxLength: 40
                      format: date-time
                  required:
                    - name
                    - uid
                    - action
                    - members
                    - held
                  description: The permit of the task that runs. Rollouts, scaling, experiments and drains wait for it
                conditions:
                  description: "Ready: Is the network as its spec wants it, and does it decide blocks? True while all
                    is well. Accepted: Can the spec be acted on, with what there is? True while all
                    is well. Quorate: Are blocks decided? True while all is well. FaultTolerant:
                    Does the chain go on if one more validator fails, or one machine, or one region?
                    True while all is well. Progressing: Is the operator bringing members to the
                    current spec? False while all is well. DisruptionBlocked: Does a change wait
                    because no member may be stopped now? False while all is well. ScaleRefused:
                    Does something keep the chain from the number of validators that the spec asks
                    for? False while all is well. Reconciling: Is a creation or a change unfinished?
                    False while all is well. Stalled: Does the network need a person before it can
                    reach its spec? False while all is well."
                  maxItems: 16
                  type: array
                  items:
                    type: object
                    properties:
                      type:
                        type: string
                        maxLength: 64
                        description: Name of the condition
                      status:
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                        description: Whether it holds
                      observedGeneration:
                        description: Generation of the spec that it was judged on
                        type: integer
                        minimum: 0
                      lastTransitionTime:
                        type: string
                        maxLength: 40
                        description: When the status changed last
                        format: date-time
                      reason:
                        type: string
                        maxLength: 128
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                        description: Why, as a stable name for programs
                      message:
                        type: string
                        maxLength: 2048
                        description: Why, as a sentence for people
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
              default:
                observedGeneration: 0
          required:
            - spec
          x-kubernetes-validations:
            - rule: self.spec.chain == oldSelf.spec.chain || !has(oldSelf.status) || !has(oldSelf.status.chain)
              message: "spec.chain must stay as it is once the network has its genesis: another chain is another
                network"
              fieldPath: .spec.chain
            - rule: "!has(self.spec.ttl) || self.spec.chain.profile != 'Mainnet'"
              message: a Mainnet must not have a ttl
              fieldPath: .spec.ttl
            - rule: "!has(self.spec.chain.genesis.from) || self.spec.chain.genesis.from.configMapRef.name !=
                self.metadata.name + '-genesis'"
              message: "the operator keeps its own copy in NETWORK-genesis: give your ConfigMap another name"
              fieldPath: .spec.chain.genesis.from.configMapRef.name
            - rule: self.spec.validators.replicas < 1 || 3 * self.spec.validators.members.filter(m, m.state ==
                'Stop').size() < self.spec.validators.replicas
              message: fewer than a third of the validators may be fenced; lift another fence first, or use
                spec.suspend to stop all
              fieldPath: .spec.validators.members
            - rule: "!has(self.spec.upgrade.atHeight) || self.spec.validators.members.all(m, !has(m.image))"
              message: in an upgrade at a height all members must change the image together; take away
                upgrade.atHeight, or the images of single members
              fieldPath: .spec.validators.members
            - rule: "!has(self.spec.validators.groups) || self.spec.validators.groups.all(v,
                self.spec.fullNodes.all(f, f.name != v.name))"
              message: a group of validators must not have the name of a group of full nodes
              fieldPath: .spec.validators.groups
            - rule: "!has(self.spec.upgrade.atHeight) || (has(oldSelf.spec.upgrade.atHeight) &&
                oldSelf.spec.upgrade.atHeight == self.spec.upgrade.atHeight) || !has(oldSelf.status)
                || !has(oldSelf.status.chain) || !has(oldSelf.status.chain.height) ||
                self.spec.upgrade.atHeight > oldSelf.status.chain.height"
              message: the chain has passed this height; name one well above status.chain.height
              fieldPath: .spec.upgrade.atHeight
            - rule: self.spec.template.storage.className == oldSelf.spec.template.storage.className ||
                !has(oldSelf.status) || !has(oldSelf.status.chain)
              message: "spec.template.storage.className must stay as it is once the network has its genesis: a
                claim cannot change its class"
              fieldPath: .spec.template.storage.className
            - rule: self.metadata.name.size() <= 24 && self.metadata.name.matches('^[a-z]([a-z0-9-]*[a-z0-9])?$')
              message: the name must start with a letter and have at most 24 lowercase letters, digits and dashes
              fieldPath: .metadata.name
            - rule: "!has(self.spec.latency) || (has(self.spec.chain.genesis.create.faultInjection) &&
                self.spec.chain.genesis.create.faultInjection)"
              message: latency needs chain.genesis.create.faultInjection
              fieldPath: .spec.latency
            - rule: self.spec.expose.rpc.servedBy == 'All' || self.spec.fullNodes.exists(group,
                !has(group.replicas) || group.replicas > 0)
              message: servedBy FullNodes needs a group in fullNodes that has replicas
              fieldPath: .spec.expose.rpc.servedBy
