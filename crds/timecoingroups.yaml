# Generated from operator/src/api; do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: timecoingroups.timecoin.dev
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: timecoin.dev
  scope: Namespaced
  names:
    kind: TimeCoinGroup
    listKind: TimeCoinGroupList
    plural: timecoingroups
    singular: timecoingroup
    shortNames:
      - tcg
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      additionalPrinterColumns:
        - name: Desired
          type: integer
          jsonPath: .spec.replicas
        - name: Ready
          type: integer
          jsonPath: .status.readyReplicas
        - name: Fixed
          type: integer
          jsonPath: .spec.fixedReplicas
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: A group of full nodes of a TimeCoinNetwork, as a target for scaling. The operator
            creates it.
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
                replicas:
                  type: integer
                  minimum: 0
                  maximum: 50
                  description: Number of full nodes. `kubectl scale` sets it
                fixedReplicas:
                  description: The replica count in the network's spec, if it sets one. The operator writes this field
                  type: integer
                  minimum: 0
                  maximum: 50
              required:
                - replicas
            status:
              type: object
              properties:
                replicas:
                  type: integer
                  minimum: 0
                  description: Members that have a pod
                readyReplicas:
                  type: integer
                  minimum: 0
                  description: Pods that are ready
                selector:
                  type: string
                  maxLength: 1024
                  description: Label selector of the pods, for an autoscaler
              required:
                - replicas
                - readyReplicas
                - selector
          required:
            - spec
          x-kubernetes-validations:
            - rule: "!has(self.spec.fixedReplicas) || self.spec.replicas == self.spec.fixedReplicas"
              message: the network's spec sets this number. Change it there, or remove replicas from this group in
                spec.fullNodes
              fieldPath: .spec.replicas
            - rule: has(self.spec.fixedReplicas) || self.spec.replicas > 0
              message: a group that is scaled here keeps one full node, because clients may depend on it. For
                none, set replicas to 0 in the network's spec.fullNodes
              fieldPath: .spec.replicas
