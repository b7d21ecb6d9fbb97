# A validator joins over slow links, the leader of the larger set is killed, and the newcomer leaves again. Blocks must
# go on, each with a quorum of the set of its height. Only in a cluster, with the policy AllowQuorumLoss.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: membership }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: join
      change: Join
      for: 5m
      faults:
        - target: { all: true }
          network: { delay: 100ms, direction: Egress }
    - name: crash
      for: 10s
      faults:
        - target: { leader: Current }
          process: { action: Kill }
    - name: leave
      change: Leave
      for: 5m
      faults:
        - target: { all: true }
          network: { delay: 100ms, direction: Egress }
