# The tolerated number of members run on a faulty machine: first its clock is two seconds behind, and then each disk
# write takes 50 ms longer. The chain must continue without them, and they must sign again once the clock is right.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: bad-machine }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: clock
      for: 20s
      faults:
        - target: { size: MaxTolerated }
          clock: { skew: -2s }
    - name: disk
      for: 10s
      faults:
        - target: { size: MaxTolerated }
          disk: { action: Slow, delay: 50ms }
