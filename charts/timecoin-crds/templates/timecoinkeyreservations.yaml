# Generated from operator/src/api; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: timecoinkeyreservations.timecoin.dev
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: timecoin.dev
  scope: Cluster
  names:
    kind: TimeCoinKeyReservation
    listKind: TimeCoinKeyReservationList
    plural: timecoinkeyreservations
    singular: timecoinkeyreservation
    shortNames:
      - tckey
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Namespace
          type: string
          jsonPath: .spec.holder.namespace
        - name: Network
          type: string
          jsonPath: .spec.holder.network
        - name: Member
          type: string
          jsonPath: .spec.holder.member
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: The one member in the cluster that may sign with a validator key on a chain. The
            operator writes it.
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
                genesisHash:
                  type: string
                  maxLength: 64
                  description: Hash of the genesis, which identifies the chain
                fingerprint:
                  type: string
                  maxLength: 40
                  description: Hash of the public validator key, as `kubectl timecoin keys` shows it
                holder:
                  type: object
                  properties:
                    namespace:
                      type: string
                      minLength: 1
                      maxLength: 63
                      description: Namespace of the network
                    network:
                      type: string
                      minLength: 1
                      maxLength: 24
                      description: Name of the network
                    member:
                      type: string
                      minLength: 1
                      maxLength: 32
                      description: Name of the validator
                  required:
                    - namespace
                    - network
                    - member
                  description: The only member whose pod may have this key
              required:
                - genesisHash
                - fingerprint
                - holder
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: a reservation cannot change
          required:
            - spec
          x-kubernetes-validations:
            - rule: self.metadata.name == self.spec.genesisHash + '.' + self.spec.fingerprint
              message: the name must be genesisHash.fingerprint
              fieldPath: .metadata.name
