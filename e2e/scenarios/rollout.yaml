# All members restart in turn while every link is slow and loses packets. Blocks must go on, and no payment is lost. On
# seven validators or more, add `{target: {count: 1}, process: {action: Kill}}` to the faults.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: rollout }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: rollout
      change: Rollout
      for: 10m
      faults:
        - target: { all: true }
          network: { delay: 100ms, lossPermille: 5, direction: Egress }
