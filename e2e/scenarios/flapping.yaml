# The leader's links are cut and restored six times.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: flapping }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: flap
      for: 3s
      repeat: 6
      faults:
        - target: { leader: Current }
          partition: { from: Rest }
