apiVersion: v2
name: timecoin-crds
description: The custom resource definitions of TimeCoin on Kubernetes. Kept when the release is removed.
type: application
version: 0.4.0
appVersion: 0.4.0
keywords: [timecoin, blockchain, bft, crds]
