# Round trips of 100, 250 and 500 ms between all members. A block must take less than 10 s.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: round-trips }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: rtt-100
      for: 15s
      faults:
        - target: { all: true }
          network: { delay: 50ms, direction: Egress }
    - name: rtt-250
      for: 15s
      faults:
        - target: { all: true }
          network: { delay: 125ms, direction: Egress }
    - name: rtt-500
      for: 15s
      faults:
        - target: { all: true }
          network: { delay: 250ms, direction: Egress }
  slo: { blockIntervalP99: 10s, finalityP99: 10s }
