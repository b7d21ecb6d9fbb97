# A member receives its peers' messages, but they do not receive its own, as behind a misconfigured firewall.
apiVersion: timecoin.dev/v1alpha1
kind: TimeCoinChaos
metadata: { name: one-way-cut }
spec:
  baseline: 5s
  load: { ratePerSecond: 20 }
  steps:
    - name: unheard
      for: 15s
      faults:
        - target: { leader: Current }
          partition: { from: Rest, direction: Egress }
