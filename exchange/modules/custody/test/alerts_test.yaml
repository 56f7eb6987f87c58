# promtool test rules alerts_test.yaml
rule_files: [../../../docs/venue/custody-alerts.yaml]
tests:
  - name: all is well, but for short failures
    interval: 4m
    input_series:
      - { series: "sealstone_custody_books_agree", values: 1x40 }
      - { series: "sealstone_custody_paused", values: 0x40 }
      - { series: "sealstone_custody_unmatched_requests", values: 0x39 1 }
      - { series: "sealstone_custody_log_alarms", values: 3x40 }
      - { series: "sealstone_custody_change_proposed", values: 0x40 }
      - { series: "sealstone_custody_settings_agree", values: 1x40 }
      - { series: "sealstone_custody_witness_applied_entries", values: 0+1x40 }
      - { series: "sealstone_custody_witness_finalized_entries", values: 2+1x40 }
      - { series: "sealstone_custody_witness_finalized_timestamp_seconds", values: 8000x40 }
      - { series: "sealstone_custody_oldest_withdrawal_timestamp_seconds", values: 8000x40 }
      - { series: "sealstone_custody_unpayable_withdrawals", values: 0x40 }
      - { series: "sealstone_custody_token_frozen", values: 0x40 }
      - { series: "sealstone_custody_exit_proposed", values: 0x40 }
      - { series: "sealstone_custody_payments_held", values: 0x40 }
      - { series: "sealstone_custody_pending_returns", values: 0x40 }
      - { series: "sealstone_custody_witness_providers", values: 2x40 }
      - { series: "sealstone_custody_credits_stopped", values: 0x40 }
      - { series: "sealstone_custody_under_repair", values: 0x40 }
      - { series: "sealstone_custody_may_pause", values: 1x40 }
      - { series: "sealstone_custody_ether_balance", values: 1x40 }
      - { series: "sealstone_custody_task_failing", values: 0x39 1 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 160m
        exp_samples: []
  - name: each alert fires
    interval: 4m
    input_series:
      - { series: "sealstone_custody_books_agree", values: 0x40 }
      - { series: "sealstone_custody_paused", values: 1x40 }
      - { series: "sealstone_custody_unmatched_requests", values: 1x40 }
      - { series: "sealstone_custody_log_alarms", values: 0x35 1x5 }
      - { series: "sealstone_custody_change_proposed", values: 1x40 }
      - { series: "sealstone_custody_settings_agree", values: 0x40 }
      - { series: "sealstone_custody_oldest_withdrawal_timestamp_seconds", values: 0x40 }
      - { series: "sealstone_custody_unpayable_withdrawals", values: 1x40 }
      - { series: "sealstone_custody_token_frozen", values: 1x40 }
      - { series: "sealstone_custody_exit_proposed", values: 1x40 }
      - { series: "sealstone_custody_payments_held", values: 1x40 }
      - { series: "sealstone_custody_pending_returns", values: 1x40 }
      - { series: "sealstone_custody_witness_providers", values: 1x40 }
      - { series: "sealstone_custody_credits_stopped", values: 1x40 }
      - { series: "sealstone_custody_under_repair", values: 1x40 }
      - { series: "sealstone_custody_may_pause", values: 0x40 }
      - { series: "sealstone_custody_ether_balance", values: 0.01x40 }
      - { series: "sealstone_custody_task_failing", values: 1x40 }
      - { series: 'up{job="custody",instance="down"}', values: 0x40 }
      - { series: 'sealstone_custody_witness_applied_entries{instance="behind"}', values: 0+1x40 }
      - { series: 'sealstone_custody_witness_finalized_entries{instance="behind"}', values: 5x40 }
      - { series: 'sealstone_custody_witness_applied_entries{instance="ahead"}', values: 5x40 }
      - { series: 'sealstone_custody_witness_finalized_entries{instance="ahead"}', values: 0+1x40 }
      - { series: 'sealstone_custody_witness_finalized_timestamp_seconds{instance="old"}', values: 0x40 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 160m
        exp_samples:
          - { labels: '{alertname="CustodyBooksDisagree"}', value: 1 }
          - { labels: '{alertname="CustodyPaused"}', value: 1 }
          - { labels: '{alertname="CustodyRequestUnmatched"}', value: 1 }
          - { labels: '{alertname="CustodyLogAlarm"}', value: 1 }
          - { labels: '{alertname="CustodyChangeProposed"}', value: 1 }
          - { labels: '{alertname="CustodySettingsDisagree"}', value: 1 }
          - { labels: '{alertname="CustodyWithdrawalWaits"}', value: 1 }
          - { labels: '{alertname="CustodyWatcherCannotPause"}', value: 1 }
          - { labels: '{alertname="CustodyEtherLow"}', value: 1 }
          - { labels: '{alertname="CustodyProgramFails"}', value: 1 }
          - { labels: '{alertname="CustodyProgramFails",instance="down"}', value: 1 }
          - { labels: '{alertname="CustodyWitnessLags",instance="behind"}', value: 1 }
          - { labels: '{alertname="CustodyWitnessLags",instance="old"}', value: 1 }
          - { labels: '{alertname="CustodyDepositsStall",instance="ahead"}', value: 1 }
          - { labels: '{alertname="CustodyWithdrawalUnpayable"}', value: 1 }
          - { labels: '{alertname="CustodyTokenFrozen"}', value: 1 }
          - { labels: '{alertname="CustodyExitProposed"}', value: 1 }
          - { labels: '{alertname="CustodyPaymentsHeld"}', value: 1 }
          - { labels: '{alertname="CustodyReturnPending"}', value: 1 }
          - { labels: '{alertname="CustodyOneProvider"}', value: 1 }
          - { labels: '{alertname="CustodyCreditsStopped"}', value: 1 }
          - { labels: '{alertname="CustodyUnderRepair"}', value: 1 }
