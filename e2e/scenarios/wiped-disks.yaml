# As many members as may fail are killed, and start again with no blocks and no memory of what they have signed. They
# must get the chain from the others, wait ten blocks, and sign again. In a cluster it needs the policy AllowQuorumLoss.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: wiped-disks }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: wipe
      for: 5s
      repeat: 2
      faults:
        - target: { size: MaxTolerated }
          disk: { action: Wipe }
