# Every message takes 100, then 300, then 500 ms longer. The report charts finality against the delay. The limits of each
# step allow for the rounds that fail until the validators' timeouts have adapted to it.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: latency-ladder }
spec:
  baseline: 10s
  load: { ratePerSecond: 10 }
  steps:
    - name: 100-ms
      for: 20s
      faults:
        - target: { all: true }
          network: { delay: 100ms, direction: Egress }
      slo: { finalityP50: 3s }
    - name: 300-ms
      for: 20s
      faults:
        - target: { all: true }
          network: { delay: 300ms, direction: Egress }
      slo: { finalityP50: 6s }
    - name: 500-ms
      for: 20s
      faults:
        - target: { all: true }
          network: { delay: 500ms, direction: Egress }
      slo: { finalityP50: 10s }
  slo: { minPaymentsPerSecond: 5 }
