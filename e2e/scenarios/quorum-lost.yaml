# One more member is killed than the network tolerates. The chain may halt while they are down. It must neither fork nor
# lose a payment, and it must resume once they are back.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: quorum-lost }
spec:
  allowQuorumLoss: true
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: too-many
      for: 15s
      faults:
        - target: { size: MinBreaking }
          process: { action: Kill }
  recovery: { within: 60s }
