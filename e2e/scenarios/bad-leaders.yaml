# The tolerated number of members send their messages late, then claim a false height, and then propose invalid blocks.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: bad-leaders }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: late
      for: 10s
      faults:
        - target: { size: MaxTolerated }
          byzantine: { behaviour: Delay }
    - name: boasting
      for: 10s
      faults:
        - target: { size: MaxTolerated }
          byzantine: { behaviour: FalseHeight }
    - name: invalid
      for: 20s
      faults:
        - target: { size: MaxTolerated }
          byzantine: { behaviour: InvalidProposal }
