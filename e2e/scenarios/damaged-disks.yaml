# As many members as may fail are killed, and start again with a bad block and a bad write-ahead log. They must notice
# both, get the block from the others, and sign again. In a cluster it needs the policy AllowQuorumLoss.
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
