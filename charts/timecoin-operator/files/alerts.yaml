# Generated from operator/gen/monitoring/alerts.ts by `npm run gen`. Do not edit.
settle: 3m
alerts:
  - rule:
      alert: TimeCoinChainHalted
      expr: |-
        (
          time() - max by (namespace, timecoin_dev_network) (timecoin_block_timestamp_seconds{$(scope)} > 0 unless on (namespace, timecoin_dev_network, timecoin_dev_member) timecoin_sync_state{$(scope)} == 1)
            > $(threshold) + 2 * max by (namespace, timecoin_dev_network) (timecoin_empty_block_interval_seconds{$(scope)})
          or (max by (namespace, timecoin_dev_network) (up{$(scope), timecoin_dev_member!=""}) == 0 or max by (namespace, timecoin_dev_network) (timecoin_operator_network_condition{$(scope), type="Quorate", reason=~"NoRecentCommit|ProbesUnanswered"}))
            unless on (namespace, timecoin_dev_network) (timecoin_block_timestamp_seconds{$(scope)} > 0 and timecoin_empty_block_interval_seconds{$(scope)} or timecoin_operator_network_condition{$(scope), type="Quorate", reason=~"CommitsFresh|NotStarted"}
              or timecoin_operator_network_condition{$(scope), type="Quorate", reason=~"ProbesUnanswered"} and on (namespace, timecoin_dev_network) timecoin_operator_network_party_info{$(scope)})
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinChainHalted"}[$(settle)])) == 1
      for: 1m
      labels:
        severity: critical
        area: liveness
      annotations:
        summary: The chain decides no blocks.
        description: No member of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} has a recent block. Payments do not become final.
        runbook: docs/runbooks/chain-halted.md
    threshold: 30
  - rule:
      alert: TimeCoinNoMargin
      expr: |-
        (
          max by (namespace, timecoin_dev_network) (timecoin_operator_network_quorum_margin{$(scope)}) <= $(threshold)
          and on (namespace, timecoin_dev_network) timecoin_operator_network_validators{$(scope)} >= 4
          unless on (namespace, timecoin_dev_network) (timecoin_operator_network_party_info{$(scope)} unless on (namespace, timecoin_dev_network) timecoin_operator_member_condition{$(scope), type="Signing", reason=~"NotSigning|Unanswered|StateLost|SignerUnavailable"})
          unless on (namespace, timecoin_dev_network) (timecoin_operator_network_condition{$(scope), type="Quorate", reason=~"ProbesUnanswered"} and on (namespace, timecoin_dev_network) timecoin_operator_network_party_info{$(scope)} and on (namespace, timecoin_dev_network) timecoin_operator_network_validators{$(scope)} > 6 + 3 * $(threshold))
          unless on (namespace, timecoin_dev_network) (timecoin_operator_network_condition{$(scope), type="Quorate", reason=~"NotStarted"} or timecoin_operator_member_planned_stop{$(scope), cause!="Fence"})
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinNoMargin"}[$(settle)])) == 1
      for: 10m
      labels:
        severity: critical
        area: liveness
      annotations:
        summary: One more failure halts the chain.
        description: "{{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} has a margin of {{ $value }}: no further validator may fail."
        runbook: docs/runbooks/no-margin.md
    threshold: 0
  - rule:
      alert: TimeCoinValidatorNotSigning
      expr: |-
        (
          (max by (namespace, timecoin_dev_network, timecoin_dev_member) (increase(timecoin_validator_missed_blocks_total{$(scope)}[$(window)])) > 0
            or max by (namespace, timecoin_dev_network, timecoin_dev_member) (timecoin_operator_member_condition{$(scope), type="Signing", reason=~"NotSigning|Unanswered|StateLost|SignerUnavailable"})
              and on (namespace, timecoin_dev_network) (timecoin_operator_network_condition{$(scope), type="Quorate", reason=~"CommitsFresh"} or timecoin_operator_network_condition{$(scope), type="Quorate", reason=~"ProbesUnanswered"} and on (namespace, timecoin_dev_network) timecoin_operator_network_party_info{$(scope)})
            or max by (namespace, timecoin_dev_network, timecoin_dev_member) (timecoin_operator_member_condition{$(scope), type="Signing", reason="NotVoting"})
              and on (namespace, timecoin_dev_network) timecoin_operator_network_condition{$(scope), type="MembershipAtRisk", reason="VotedOut"}
            or max by (namespace, timecoin_dev_network, timecoin_dev_member) (up{$(scope), timecoin_dev_role="Validator"}) == 0 and on (namespace, timecoin_dev_network) changes(timecoin_block_timestamp_seconds{$(scope)}[$(window)]) > 0
              unless on (namespace, timecoin_dev_network, timecoin_dev_member) timecoin_operator_member_condition{$(scope)})
          unless on (namespace, timecoin_dev_network, timecoin_dev_member) changes(timecoin_validator_last_signed_height{$(scope)}[$(window)]) > 0
          unless on (namespace, timecoin_dev_network, timecoin_dev_member) timecoin_operator_member_planned_stop{$(scope)}
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinValidatorNotSigning"}[$(settle)])) == 1
      for: 5m
      labels:
        severity: critical
        area: liveness
      annotations:
        summary: A validator signs no blocks.
        description: "{{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} signs nothing or was voted out, and the chain is not known to be halted."
        runbook: docs/runbooks/validator-not-signing.md
    window: 2m
  - rule:
      alert: TimeCoinMemberHalted
      expr: max by (namespace, timecoin_dev_network, timecoin_dev_member) (max_over_time(timecoin_operator_member_condition{$(scope), type="Ready", reason="Halted"}[$(window)]))
      for: 0s
      labels:
        severity: critical
        area: safety
      annotations:
        summary: A member has found a fork, or its state has diverged.
        description: "{{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} has halted with exit code 71, and does not restart by itself."
        runbook: docs/runbooks/member-halted.md
    window: 2m
  - rule:
      alert: TimeCoinSignatureRefused
      expr: |-
        max by (namespace, timecoin_dev_network, timecoin_dev_member) (timecoin_double_sign_refused_total{$(scope)} > 0 unless timecoin_double_sign_refused_total{$(scope)} == timecoin_double_sign_refused_total{$(scope)} offset $(window))
        or max by (namespace, timecoin_dev_network, timecoin_dev_member) (timecoin_validator_signed_elsewhere_height{$(scope)} > 0 unless timecoin_validator_signed_elsewhere_height{$(scope)} == timecoin_validator_signed_elsewhere_height{$(scope)} offset $(window))
      for: 0s
      labels:
        severity: critical
        area: safety
      annotations:
        summary: A validator refuses to sign, because it could sign twice.
        description: The sign state of {{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} is out of date, or a second process has its key.
        runbook: docs/runbooks/signature-refused.md
    window: 30m
  - rule:
      alert: TimeCoinValidatorEjected
      expr: |-
        max by (namespace, timecoin_dev_network) (timecoin_jailed_validators{$(scope)})
          > min_over_time((max by (namespace, timecoin_dev_network) (timecoin_jailed_validators{$(scope)}))[$(window):10s])
      for: 0s
      labels:
        severity: critical
        area: safety
      annotations:
        summary: A validator was ejected for signing twice.
        description: Evidence has permanently removed a validator of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }}.
        runbook: docs/runbooks/validator-ejected.md
    window: 1h
  - rule:
      alert: TimeCoinKeyOrStateAtRisk
      expr: |-
        max by (namespace, timecoin_dev_network, reason) (timecoin_operator_network_condition{$(scope), type=~"Accepted|DisruptionBlocked", reason=~"KeyMissing|StateLost|DuplicateKey|GenesisMismatch|DataAtRisk"})
        unless on (namespace, timecoin_dev_network, reason) timecoin_operator_network_condition{$(scope), type="Reconciling", reason="KeyMissing"}
      for: 1m
      labels:
        severity: critical
        area: safety
      annotations:
        summary: A key, a sign state or the genesis is missing or about to be lost.
        description: "{{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} reports {{ $labels.reason }}. Do not delete or drain its pods: one may hold the last copy."
        runbook: docs/runbooks/key-or-state-at-risk.md
  - rule:
      alert: TimeCoinDiskAlmostFull
      expr: |-
        (
          max by (namespace, timecoin_dev_network, timecoin_dev_member) (timecoin_disk_free_bytes{$(scope)} / timecoin_disk_size_bytes{$(scope)} < 0.2 and predict_linear(timecoin_disk_free_bytes{$(scope)}[$(window)], $(threshold) * 3600) < 0 or timecoin_disk_free_bytes{$(scope)} / timecoin_disk_size_bytes{$(scope)} < 0.03)
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
      for: 5m
      labels:
        severity: critical
        area: resources
      annotations:
        summary: A member's disk will be full within hours.
        description: "{{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} has {{ $value | humanizePercentage }} of its disk left. A node exits when it cannot write."
        runbook: docs/runbooks/disk-almost-full.md
    window: 1h
    threshold: 4
  - rule:
      alert: TimeCoinOperatorDown
      expr: absent(timecoin_operator_leader$(operatorScope)) or max by (namespace) (timecoin_operator_leader$(operatorScope)) == 0
      for: 5m
      labels:
        severity: critical
        area: operations
      annotations:
        summary: No operator is active.
        description: No operator reports that it leads. Chains keep running, but nothing is repaired, and the alerts on conditions cannot fire.
        runbook: docs/runbooks/operator-down.md
  - rule:
      alert: TimeCoinPartnerSilent
      expr: |-
        (
          0 * max by (namespace, timecoin_dev_network, party) (timecoin_operator_party_signing{$(scope), kind!="Own"} < timecoin_operator_party_validators{$(scope)})
            + on (namespace, timecoin_dev_network) group_left () max by (namespace, timecoin_dev_network) (timecoin_operator_network_quorum_margin{$(scope)})
          and on (namespace, timecoin_dev_network) timecoin_operator_network_condition{$(scope), type="Quorate", reason=~"CommitsFresh"}
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
      for: 10m
      labels:
        severity: warning
        area: liveness
      annotations:
        summary: Another party's validator signs no blocks.
        description: "A validator of the party {{ $labels.party }} signs nothing. {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} has a margin of {{ $value }}{{ if le $value 0.0 }}: the next failure halts the chain{{ end }}. Contact that party."
        runbook: docs/runbooks/partner-silent.md
  - rule:
      alert: TimeCoinMemberDown
      expr: |-
        (
          (max by (namespace, timecoin_dev_network, timecoin_dev_member) (up{$(scope), timecoin_dev_member!=""}) == 0
            or max by (namespace, timecoin_dev_network, timecoin_dev_member) (timecoin_operator_member_condition{$(scope), type="Ready", reason=~"NoPod|Waiting|Crashing|Stopping"}))
          unless on (namespace, timecoin_dev_network, timecoin_dev_member) timecoin_operator_member_planned_stop{$(scope)}
          unless on (namespace, timecoin_dev_network) timecoin_operator_network_condition{$(scope), reason="AwaitingGenesis"}
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinMemberDown"}[$(settle)])) == 1
      for: 10m
      labels:
        severity: warning
        area: liveness
      annotations:
        summary: A member does not run, or cannot be scraped.
        description: "{{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} has no running pod, crashes, or does not respond to Prometheus."
        runbook: docs/runbooks/member-down.md
  - rule:
      alert: TimeCoinMemberBehind
      expr: |-
        (
          (max by (namespace, timecoin_dev_network, timecoin_dev_member) (timecoin_block_timestamp_seconds{$(scope)} + 2 * timecoin_empty_block_interval_seconds{$(scope)}) + $(threshold)
              < on (namespace, timecoin_dev_network) group_left () max by (namespace, timecoin_dev_network) (timecoin_block_timestamp_seconds{$(scope)})
            or max by (namespace, timecoin_dev_network, timecoin_dev_member) (timecoin_sync_state{$(scope)}) != 2 and on (namespace, timecoin_dev_network) timecoin_block_timestamp_seconds{$(scope)} > 0)
          unless on (namespace, timecoin_dev_network, timecoin_dev_member) deriv(timecoin_block_timestamp_seconds{$(scope)}[$(window)]) > 1.1
          unless on (namespace, timecoin_dev_network, timecoin_dev_member) delta(timecoin_state_sync_progress_ratio{$(scope)}[$(window)]) > 0
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinMemberBehind"}[$(settle)])) == 1
      for: 10m
      labels:
        severity: warning
        area: liveness
      annotations:
        summary: A member is behind, and is not catching up.
        description: "{{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} lacks recent blocks, and serves old data."
        runbook: docs/runbooks/member-behind.md
    window: 5m
    threshold: 30
  - rule:
      alert: TimeCoinValidatorMissesBlocks
      expr: |-
        (
          max by (namespace, timecoin_dev_network, timecoin_dev_member) (increase(timecoin_validator_missed_blocks_total{$(scope)}[$(window)]) / (increase(timecoin_block_txs_count{$(scope)}[$(window)]) > 0))
            - max by (namespace, timecoin_dev_network, timecoin_dev_member) (avg_over_time(timecoin_missing_validators{$(scope)}[$(window)]) / timecoin_validators{$(scope)}) > $(threshold)
          and on (namespace, timecoin_dev_network, timecoin_dev_member) changes(timecoin_validator_last_signed_height{$(scope)}[$(window)]) > 0
          unless on (namespace, timecoin_dev_network, timecoin_dev_member) timecoin_operator_member_planned_stop{$(scope)}
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinValidatorMissesBlocks"}[$(settle)])) == 1
      for: 15m
      labels:
        severity: warning
        area: liveness
      annotations:
        summary: A validator's votes are often missing.
        description: "{{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} misses {{ $value | humanizePercentage }} more of the blocks than the average validator."
        runbook: docs/runbooks/validator-misses-blocks.md
    window: 5m
    threshold: 0.1
  - rule:
      alert: TimeCoinRoundsFail
      expr: |-
        (
          sum by (namespace, timecoin_dev_network) (increase(timecoin_consensus_rounds_total{$(scope)}[$(window)]))
            / (sum by (namespace, timecoin_dev_network) (increase(timecoin_block_txs_count{$(scope)}[$(window)])) > 0) > $(threshold)
          unless on (namespace, timecoin_dev_network) timecoin_operator_member_planned_stop{$(scope)}
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinRoundsFail"}[$(settle)])) == 1
      for: 10m
      labels:
        severity: warning
        area: liveness
      annotations:
        summary: Many heights need more than one round.
        description: In {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }}, {{ $value | humanize }} rounds fail for each block.
        runbook: docs/runbooks/rounds-fail.md
    window: 5m
    threshold: 0.2
  - rule:
      alert: TimeCoinFinalitySlow
      expr: |-
        (
          histogram_quantile(0.99, sum by (namespace, timecoin_dev_network, le) (rate(timecoin_finality_seconds_bucket{$(scope)}[$(window)]))) > $(threshold)
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinFinalitySlow"}[$(settle)])) == 1
      for: 10m
      labels:
        severity: warning
        area: liveness
      annotations:
        summary: Payments take long to become final.
        description: In {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }}, the 99th percentile of finality is {{ $value | humanizeDuration }}.
        runbook: docs/runbooks/finality-slow.md
    window: 5m
    threshold: 10
  - rule:
      alert: TimeCoinPaymentsRefused
      expr: |-
        (
          sum by (namespace, timecoin_dev_network) (rate(timecoin_rpc_payments_refused_total{$(scope), reason=~"timeout|full"}[$(window)])) > $(threshold)
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinPaymentsRefused"}[$(settle)])) == 1
      for: 15m
      labels:
        severity: warning
        area: liveness
      annotations:
        summary: Clients offer more payments than the chain finalizes.
        description: "{{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} refuses {{ $value | humanize }} payments a second with RPC_BUSY."
        runbook: docs/runbooks/payments-refused.md
    window: 5m
    threshold: 1
  - rule:
      alert: TimeCoinMemberSaturated
      expr: |-
        (
          max by (namespace, timecoin_dev_network, timecoin_dev_member) (avg_over_time(event_loop_utilization{$(scope)}[$(window)]) and last_over_time(timecoin_sync_state{$(scope)}[$(window)]) == 2) > $(threshold)
          or max by (namespace, timecoin_dev_network, timecoin_dev_member) (last_over_time(timecoin_mempool_bytes{$(scope)}[$(window)]) / last_over_time(timecoin_mempool_limit_bytes{$(scope)}[$(window)])) > $(threshold)
          or max by (namespace, timecoin_dev_network, timecoin_dev_member) (last_over_time(timecoin_mempool_txs{$(scope)}[$(window)]) / last_over_time(timecoin_mempool_limit_txs{$(scope)}[$(window)])) > $(threshold)
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinMemberSaturated"}[$(settle)])) == 1
      for: 15m
      labels:
        severity: warning
        area: resources
      annotations:
        summary: A member's event loop or mempool is nearly full.
        description: "{{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} uses {{ $value | humanizePercentage }} of its event loop or of its mempool."
        runbook: docs/runbooks/member-saturated.md
    window: 5m
    threshold: 0.9
  - rule:
      alert: TimeCoinDiskFilling
      expr: |-
        (
          max by (namespace, timecoin_dev_network, timecoin_dev_member) (timecoin_disk_free_bytes{$(scope)} / timecoin_disk_size_bytes{$(scope)} < 0.5 and predict_linear(timecoin_disk_free_bytes{$(scope)}[$(window)], $(threshold) * 3600) < 0)
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
      for: 1h
      labels:
        severity: warning
        area: resources
      annotations:
        summary: A member's disk will be full within days.
        description: "{{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} has {{ $value | humanizePercentage }} of its disk left. All members' disks fill at the same rate."
        runbook: docs/runbooks/disk-filling.md
    window: 6h
    threshold: 96
  - rule:
      alert: TimeCoinDiskSlow
      expr: |-
        (
          histogram_quantile(0.99, sum by (namespace, timecoin_dev_network, timecoin_dev_member, le) (rate(timecoin_wal_fsync_seconds_bucket{$(scope)}[$(window)]))) > $(threshold)
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinDiskSlow"}[$(settle)])) == 1
      for: 10m
      labels:
        severity: warning
        area: resources
      annotations:
        summary: A validator's disk is slow.
        description: On {{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }}, the 99th percentile of an fsync is {{ $value | humanizeDuration }}.
        runbook: docs/runbooks/disk-slow.md
    window: 5m
    threshold: 0.1
  - rule:
      alert: TimeCoinBlocksLost
      expr: |-
        (
          max by (namespace, timecoin_dev_network, timecoin_dev_member) (timecoin_store_lost_blocks{$(scope)}) > 0
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinBlocksLost"}[$(settle)])) == 1
      for: 10m
      labels:
        severity: warning
        area: resources
      annotations:
        summary: A member's disk has lost blocks.
        description: "{{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} has lost {{ $value }} blocks, and no peer has replaced them."
        runbook: docs/runbooks/blocks-lost.md
  - rule:
      alert: TimeCoinClockOff
      expr: |-
        (
          max by (namespace, timecoin_dev_network, timecoin_dev_member) (abs(timecoin_clock_offset_seconds{$(scope)})) > $(threshold)
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinClockOff"}[$(settle)])) == 1
      for: 5m
      labels:
        severity: warning
        area: resources
      annotations:
        summary: A member's clock is wrong.
        description: The clock of {{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} differs from the other validators' by {{ $value | humanizeDuration }}.
        runbook: docs/runbooks/clock-off.md
    threshold: 0.25
  - rule:
      alert: TimeCoinSignerFailing
      expr: |-
        (
          max by (namespace, timecoin_dev_network, timecoin_dev_member) (timecoin_signer_failing{$(scope)}) == 1
          unless on (namespace, timecoin_dev_network, timecoin_dev_member) timecoin_operator_member_planned_stop{$(scope)}
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinSignerFailing"}[$(settle)])) == 1
      for: 2m
      labels:
        severity: warning
        area: resources
      annotations:
        summary: A validator's signer gives no signatures.
        description: The signer of {{ $labels.timecoin_dev_member }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} is unreachable, cannot use its key, or refuses the node.
        runbook: docs/runbooks/signer-failing.md
  - rule:
      alert: TimeCoinChangeBlocked
      expr: |-
        (
          max by (namespace, timecoin_dev_network) (timecoin_operator_network_condition{$(scope), type=~"DisruptionBlocked|ScaleRefused|Stalled", status="True", reason!~"Paused|AwaitingTurn"})
          or max by (namespace, timecoin_dev_network) (timecoin_operator_network_disruption_blocked_seconds{$(scope)})
              > max by (namespace, timecoin_dev_network) (timecoin_operator_network_validators{$(scope)}) * (20 + 10 * max by (namespace, timecoin_dev_network) (timecoin_empty_block_interval_seconds{$(scope)}))
            and on (namespace, timecoin_dev_network) timecoin_operator_network_condition{$(scope), type="DisruptionBlocked", reason="AwaitingTurn"}
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
        unless on (namespace, timecoin_dev_network) min by (namespace, timecoin_dev_network) (last_over_time(timecoin_operator_experiment_muted_alert{$(scope), alert="TimeCoinChangeBlocked"}[$(settle)])) == 1
      for: 30m
      labels:
        severity: warning
        area: operations
      annotations:
        summary: A change of the network does not finish.
        description: A rollout, scaling or drain of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} waits or has failed, or its spec was refused.
        runbook: docs/runbooks/change-blocked.md
  - rule:
      alert: TimeCoinFailureDomainTooLarge
      expr: |-
        (
          max by (namespace, timecoin_dev_network) (max_over_time(timecoin_operator_network_condition{$(scope), type="FaultTolerant", reason="DomainTooLarge"}[$(window)]))
          unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_info{$(scope), profile="Devnet"}[$(window)])
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
      for: 1h
      labels:
        severity: warning
        area: operations
      annotations:
        summary: The loss of one machine, zone or region halts the chain.
        description: One machine, zone or region runs more validators of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} than may fail.
        runbook: docs/runbooks/failure-domain-too-large.md
    window: 10m
  - rule:
      alert: TimeCoinPartyTooLarge
      expr: |-
        (
          max by (namespace, timecoin_dev_network, party) (last_over_time(timecoin_operator_party_validators{$(scope)}[$(window)]))
            / on (namespace, timecoin_dev_network) group_left () max by (namespace, timecoin_dev_network) (timecoin_operator_network_validators{$(scope)}) >= 1 / 3
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
      for: 30m
      labels:
        severity: warning
        area: operations
      annotations:
        summary: The loss of one party halts the chain.
        description: The party {{ $labels.party }} has {{ $value | humanizePercentage }} of the validators of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }}. It can halt the chain alone.
        runbook: docs/runbooks/party-too-large.md
    window: 10m
  - rule:
      alert: TimeCoinStatusStale
      expr: time() - max by (namespace, timecoin_dev_network) (timecoin_operator_network_observed_timestamp_seconds{$(scope)}) > $(threshold)
      for: 5m
      labels:
        severity: warning
        area: operations
      annotations:
        summary: The operator runs, but does not update a network.
        description: The status of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} is {{ $value | humanizeDuration }} old, and so are the alerts on its conditions.
        runbook: docs/runbooks/status-stale.md
    threshold: 150
  - rule:
      alert: TimeCoinBackupFailing
      expr: |-
        (
          max by (namespace, timecoin_dev_network) (timecoin_operator_network_condition{$(scope), type="BackedUp", status="False", reason!="Lagging"})
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
      for: 15m
      labels:
        severity: warning
        area: operations
      annotations:
        summary: A backup is late or has failed, the bucket has lost blocks, or old backups cannot be deleted.
        description: The backups of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} are not as its spec asks. Its condition BackedUp has the cause.
        runbook: docs/runbooks/backup-failing.md
  - rule:
      alert: TimeCoinBackupLagging
      expr: |-
        (
          max by (namespace, timecoin_dev_network) (timecoin_operator_backup_lag_seconds{$(scope)}) > $(threshold)
        )
        unless on (namespace, timecoin_dev_network) max_over_time(timecoin_operator_network_suspended{$(scope)}[$(settle)]) == 1
      for: 3m
      labels:
        severity: warning
        area: operations
      annotations:
        summary: New blocks do not reach the bucket.
        description: The bucket of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} is {{ $value | humanizeDuration }} behind its chain. Its status.backup.continuous has the cause.
        runbook: docs/runbooks/backup-lagging.md
    threshold: 120
  - rule:
      alert: TimeCoinKeysNotSaved
      expr: max by (namespace, timecoin_dev_network) (timecoin_operator_network_condition{$(scope), type="KeysSaved", status="False"})
      for: 15m
      labels:
        severity: warning
        area: operations
      annotations:
        summary: A validator key has no copy outside the cluster.
        description: A validator key of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} was never saved. Its condition KeysSaved names the Secret.
        runbook: docs/runbooks/keys-not-saved.md
  - rule:
      alert: TimeCoinTaskNeedsAttention
      expr: |-
        group by (namespace, timecoin_dev_network, task) (
          timecoin_operator_task_condition{$(scope), type="Complete", reason=~"Failed|Unsafe|AwaitingApproval"}
          or timecoin_operator_task_completion_timestamp_seconds{$(scope), result!="Done", action!="Backup"} > time() - $(threshold))
      for: 15m
      labels:
        severity: warning
        area: operations
      annotations:
        summary: A task has failed, was refused, or waits for a person.
        description: Task {{ $labels.task }} of {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} does not finish by itself.
        runbook: docs/runbooks/task-needs-attention.md
    threshold: 3600
  - rule:
      alert: TimeCoinExperimentFailed
      expr: |-
        group by (namespace, timecoin_dev_network, experiment, verdict) (
          timecoin_operator_experiment_completion_timestamp_seconds{$(scope), verdict!="Passed"} > time() - $(threshold))
        unless on (namespace, experiment) timecoin_operator_experiment_condition{$(scope), type="Complete", reason="Aborted"}
      for: 0s
      labels:
        severity: warning
        area: operations
      annotations:
        summary: An experiment did not pass.
        description: Experiment {{ $labels.experiment }} on {{ $labels.namespace }}/{{ $labels.timecoin_dev_network }} is {{ $labels.verdict }}.
        runbook: docs/runbooks/experiment-failed.md
    threshold: 3600
