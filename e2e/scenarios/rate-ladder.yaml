# The load rises to 50, 100 and 200 payments a second, without any fault. The report charts finality against the rate.
# To find the capacity of your network, add steps until one misses its limits.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: rate-ladder }
spec:
  baseline: 10s
  load: { ratePerSecond: 10 }
  steps:
    - name: rate-50
      for: 20s
      load: { ratePerSecond: 50 }
      slo: { minPaymentsPerSecond: 40 }
    - name: rate-100
      for: 20s
      load: { ratePerSecond: 100 }
      slo: { minPaymentsPerSecond: 80 }
    - name: rate-200
      for: 20s
      load: { ratePerSecond: 200 }
      slo: { minPaymentsPerSecond: 160 }
  slo: { finalityP50: 2s }
