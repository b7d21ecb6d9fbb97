apiVersion: v2
name: timecoin-operator
description: The operator that runs TimeCoin networks on Kubernetes. Install timecoin-crds first.
type: application
version: 0.4.0
appVersion: 0.4.0
keywords: [timecoin, blockchain, bft, operator]
annotations:
  artifacthub.io/operator: "true"
