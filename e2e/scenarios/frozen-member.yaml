# A member freezes without exiting, as if its machine swapped or its disk hung. Its links stay open but silent. Then it
# resumes in the middle of stale work.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: frozen-member }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: frozen
      for: 20s
      faults:
        - target: { count: 1 }
          process: { action: Pause }
