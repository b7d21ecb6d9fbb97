# The validators are spread over up to 13 AWS regions, with the delays measured between them.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: aws-13 }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: world
      for: 30s
      faults:
        - target: { all: true }
          latency: { preset: aws-13 }
  slo: { blockIntervalP99: 10s, finalityP99: 10s }
