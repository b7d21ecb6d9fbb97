# Routes and inhibitions for the TimeCoin alerts. Merge them into your configuration, and fill in the receivers.
route:
  receiver: tickets
  group_by: [namespace, timecoin_dev_network, alertname]
  routes:
    # To be paged for production only, add a matcher such as namespace="mainnet".
    - matchers: ['severity="critical"']
      receiver: pager

receivers:
  - name: pager
  - name: tickets

inhibit_rules:
  # A halted chain is one incident. Alerts of safety and resources still arrive, because they may name its cause.
  - source_matchers: ['alertname="TimeCoinChainHalted"']
    target_matchers: ['area="liveness"', 'alertname!="TimeCoinChainHalted"']
    equal: [namespace, timecoin_dev_network]

  # A member that has halted or does not sign is also down, behind or late.
  - source_matchers: ['alertname=~"TimeCoinMemberHalted|TimeCoinValidatorNotSigning"']
    target_matchers: ['area="liveness"', 'severity="warning"']
    equal: [namespace, timecoin_dev_network, timecoin_dev_member]

  - source_matchers: ['alertname="TimeCoinDiskAlmostFull"']
    target_matchers: ['alertname="TimeCoinDiskFilling"']
    equal: [namespace, timecoin_dev_network, timecoin_dev_member]
