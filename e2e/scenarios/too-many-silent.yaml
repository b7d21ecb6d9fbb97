# One more member than the network tolerates signs nothing. The chain may halt, and must resume afterwards.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: too-many-silent }
spec:
  allowQuorumLoss: true
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: silent
      for: 15s
      faults:
        - target: { size: MinBreaking }
          byzantine: { behaviour: Silent }
