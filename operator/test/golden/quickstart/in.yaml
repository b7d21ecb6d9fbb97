# Four validators on a devnet, nothing retained.
metadata: {name: quickstart}
spec:
  image: {repository: timecoin/timed, tag: 0.1.0}
  chain:
    id: quickstart-1
    profile: Devnet
    genesis: {create: {emptyBlockInterval: 1s}}
  validators:
    replicas: 4
    keys: {deletionPolicy: Delete}
  template:
    resources: {requests: {cpu: 50m, memory: 96Mi}, limits: {cpu: "1", memory: 1Gi}}
    storage: {size: 1Gi, deletionPolicy: Delete}
