# The tolerated number of members run short of CPU time and memory. Then their disk is full: they must exit, and restart
# with intact data.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: exhausted }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: starved
      for: 10s
      faults:
        - target: { size: MaxTolerated }
          stress: { cpuPercent: 100, memoryBytes: 67108864 }
    - name: full
      for: 10s
      faults:
        - target: { size: MaxTolerated }
          disk: { action: Full }
