metadata: {name: demo}
spec:
  image: {repository: registry.example/timed, tag: 1.4.0}
  chain: {id: demo-1, profile: Devnet}
  platform: {egress: Always}
  validators:
    replicas: 1
    allowNoFaultTolerance: true
    signer:
      storageSize: 64Mi
      vault:
        address: https://vault.example
        role: timecoin
        authMount: clusters/east
        audience: vault
        caConfigMapRef: {name: vault-ca}
        mount: keys
        namespace: team-a
        keyPrefix: east
