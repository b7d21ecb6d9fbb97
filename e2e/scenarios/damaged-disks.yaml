# The tolerated number of members are killed, and restart with a corrupt block and a corrupt write-ahead log. They must
# detect both, fetch the block from their peers, and sign again. In a cluster it needs the policy AllowQuorumLoss.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: damaged-disks }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: damage
      for: 5s
      repeat: 2
      faults:
        - target: { size: MaxTolerated }
          disk: { action: Damage }
