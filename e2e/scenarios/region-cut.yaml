# A quarter of the validators are in Sydney. First their route to Frankfurt is slow in one direction, and then they are
# partitioned.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: region-cut }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  regions: [{ name: Frankfurt, weight: 2 }, { name: N_Virginia }, { name: Sydney }]
  steps:
    - name: detour
      for: 15s
      faults:
        - target: { all: true }
          latency:
            preset: aws-13
            links: [{ from: Sydney, to: Frankfurt, delay: 400ms, symmetric: false }]
    - name: cut
      for: 15s
      faults:
        - target: { regions: [Sydney], all: true }
          partition: { from: Rest }
