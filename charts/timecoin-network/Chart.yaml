apiVersion: v2
name: timecoin-network
description: One TimeCoinNetwork. Needs the charts timecoin-crds and timecoin-operator.
type: application
version: 0.4.0
appVersion: 0.4.0
keywords: [timecoin, blockchain, bft, network]
