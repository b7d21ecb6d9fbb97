# All links lose packets, then duplicate and reorder messages, and then have little bandwidth.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: bad-links }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: lossy
      for: 10s
      faults:
        - target: { all: true }
          network: { lossPermille: 20 }
    - name: disorder
      for: 10s
      faults:
        - target: { all: true }
          network: { duplicatePermille: 100, reorderPermille: 100 }
    - name: narrow
      for: 10s
      faults:
        - target: { all: true }
          network: { bytesPerSecond: 50000 }
