# Name of the network. Empty means the release name. At most 24 characters.
name: ""

# The whole spec of the TimeCoinNetwork: docs/reference/crd.md lists every field. The API server validates it.
spec:
  image: {repository: timecoin/timed, tag: 0.2.0}
  chain:
    id: timecoin-1
    profile: Testnet
  validators:
    replicas: 4
