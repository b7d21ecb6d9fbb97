# Generated from operator/src/api; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: timecoinnodes.timecoin.dev
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: timecoin.dev
  scope: Namespaced
  names:
    kind: TimeCoinNode
    listKind: TimeCoinNodeList
    plural: timecoinnodes
    singular: timecoinnode
    shortNames:
      - tcnode
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Role
          type: string
          jsonPath: .spec.role
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Signing
          type: string
          jsonPath: .status.conditions[?(@.type=="Signing")].status
        - name: Node
          type: string
          jsonPath: .status.nodeID
          priority: 1
        - name: Disk
          type: string
          jsonPath: .status.disk.summary
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Detail
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
      schema:
        openAPIV3Schema:
          type: object
          description: One member of a TimeCoinNetwork. The operator writes it.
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
                      maxLength: 24
                      description: Name of the network
                  required:
                    - name
                  description: The network, in the same namespace
                member:
                  type: string
                  maxLength: 32
                  description: Name of the member within the network, e.g. val-0
                role:
                  type: string
                  enum:
                    - Validator
                    - FullNode
                  description: Role of the member
              required:
                - networkRef
                - member
                - role
            status:
              type: object
              properties:
                observedGeneration:
                  description: Generation of the spec that this status reflects
                  type: integer
                  minimum: 0
                publicKey:
                  description: Public validator key. Full nodes have none
                  type: string
                  maxLength: 64
                keySecret:
                  description: The Secret with the member's keys
                  type: string
                  maxLength: 253
                signer:
                  description: ID@HOST:PORT of the signer that its pod uses
                  type: string
                  maxLength: 600
                vaultKey:
                  description: Name of the transit key, if the validator key is in Vault
                  type: string
                  maxLength: 200
                nodeID:
                  description: Node id, which identifies the member to its peers
                  type: string
                  maxLength: 40
                claimUID:
                  description: UID of the claim with the chain data and the sign state
                  type: string
                  maxLength: 64
                podUID:
                  description: UID of the pod
                  type: string
                  maxLength: 64
                image:
                  description: Image of the running pod
                  type: string
                  maxLength: 400
                disk:
                  description: The member's volume. Updated hourly, and sooner after a larger change
                  type: object
                  properties:
                    freeBytes:
                      type: integer
                      minimum: 0
                      description: Free space of the volume
                    totalBytes:
                      type: integer
                      minimum: 0
                      description: Size of the volume's file system
                    daysLeft:
                      description: Days until the volume is full at its recent rate. Absent while that rate is unknown,
                        and if the data levels off first
                      type: integer
                      minimum: 0
                    lowestBlock:
                      type: integer
                      minimum: 0
                      description: Its lowest block. Above 1, it lacks old blocks
                    summary:
                      type: string
                      maxLength: 48
                      description: Human-readable free space and days left
                    observedAt:
                      type: string
                      maxLength: 40
                      format: date-time
                      description: When these figures were read
                  required:
                    - freeBytes
                    - totalBytes
                    - lowestBlock
                    - summary
                    - observedAt
                conditions:
                  description: "Ready: Is the member serving and caught up? True when healthy. Signing: Is the
                    validator signing? True when healthy."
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
          required:
            - spec
