# promtool test rules program_alerts_test.yaml
rule_files: [../../../docs/venue/program-alerts.yaml]
evaluation_interval: 1m
tests:
  - name: all is well for 30 minutes, and then nothing is
    interval: 1m
    input_series:
      - { series: 'up{job="programs"}', values: 1x30 0x30 }
      - { series: sealstone_fee_funds_low, values: 0x30 1x30 }
      - { series: sealstone_fee_funds_left_seconds, values: 900000x30 3600x30 }
      - { series: sealstone_maker_quoting, values: 1x30 0x30 }
      - { series: sealstone_maker_failing, values: 0x30 1x30 }
      - { series: sealstone_maker_loss, values: 400x30 600x30 }
      - { series: sealstone_maker_loss_limit, values: 1000x61 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 30m, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - { labels: '{alertname="ProgramDown"}', value: 1 }
          - { labels: '{alertname="FeeFundsLow"}', value: 1 }
          - { labels: '{alertname="FeeFundsEnding"}', value: 1 }
          - { labels: '{alertname="MakerNotQuoting"}', value: 1 }
          - { labels: '{alertname="MakerFailing"}', value: 1 }
          - { labels: '{alertname="MakerLosing"}', value: 1 }
