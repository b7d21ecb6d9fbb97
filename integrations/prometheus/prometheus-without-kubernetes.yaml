# For nodes outside Kubernetes. Alerts and dashboards need the four labels; choose any namespace.
# Add one entry for each node.
global:
  scrape_interval: 30s
  evaluation_interval: 30s

# Delete TimeCoinOperatorDown from your copy of this file.
rule_files: [rules.yaml]

scrape_configs:
  - job_name: timecoin-members
    static_configs:
      # The operations port: 24003 on Mainnet, otherwise 24103.
      - targets: ["127.0.0.1:24103"]
        labels:
          namespace: servers
          timecoin_dev_network: testnet
          timecoin_dev_member: node-1
          # Or FullNode. A validator that is down pages, and a full node does not.
          timecoin_dev_role: Validator
