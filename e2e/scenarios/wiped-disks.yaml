# The tolerated number of members are killed, and restart without their blocks and sign state. They must sync from their
# peers, wait ten blocks, and sign again. In a cluster it needs the policy AllowQuorumLoss.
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
