# A member is killed, and the others cannot resolve its name when they redial. Established links need no DNS, so the
# chain must continue.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: no-names }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: no-names
      for: 15s
      faults:
        - target: { count: 1 }
          process: { action: Kill }
        - target: { all: true }
          dns: { action: Fail }
