# For promtool: one node that is well and one that is not, and which alerts fire.
rule_files: [../../../docs/operate/alerts.yaml]
tests:
  - interval: 1m
    input_series:
      # Pruning holds "steady" at a fifth of its disk; "roomy" grows as fast as "growing", and is far from full.
      - { series: 'sealstone_disk_free_bytes{instance="steady"}', values: 200x30 }
      - { series: 'sealstone_disk_free_bytes{instance="roomy"}', values: 900-3x30 }
      - { series: 'sealstone_disk_free_bytes{instance="growing"}', values: 240-3x30 }
      - { series: 'sealstone_disk_free_bytes{instance="full"}', values: 40x30 }
      - { series: 'sealstone_disk_size_bytes{instance="steady"}', values: 1000x30 }
      - { series: 'sealstone_disk_size_bytes{instance="roomy"}', values: 1000x30 }
      - { series: 'sealstone_disk_size_bytes{instance="growing"}', values: 1000x30 }
      - { series: 'sealstone_disk_size_bytes{instance="full"}', values: 1000x30 }
      - { series: 'sealstone_store_sync_seconds_sum{instance="well"}', values: 0+1x30 }
      - { series: 'sealstone_store_sync_seconds_sum{instance="ill"}', values: 0+30x30 }
      - { series: 'sealstone_store_sync_seconds_count{instance="well"}', values: 0+1000x30 }
      - { series: 'sealstone_store_sync_seconds_count{instance="ill"}', values: 0+1000x30 }
      - { series: 'sealstone_executed_height{instance="well"}', values: 20000+10x30 }
      - { series: 'sealstone_executed_height{instance="ill"}', values: 20000+10x30 }
      - { series: 'sealstone_snapshot_height{instance="well"}', values: 19456x30 }
      - { series: 'sealstone_snapshot_height{instance="ill"}', values: 1024x30 }
      - { series: 'sealstone_ledger_execution_seconds_sum{instance="well"}', values: 0+6x30 }
      - { series: 'sealstone_ledger_execution_seconds_sum{instance="ill"}', values: 0+50x30 }
      - { series: 'sealstone_ledger_records{instance="well",table="assets"}', values: 10x30 }
      - { series: 'sealstone_ledger_records{instance="well",table="orders"}', values: 95x30 }
      - { series: 'sealstone_ledger_records_max{instance="well",table="assets"}', values: 100x30 }
      - { series: 'sealstone_ledger_records_max{instance="well",table="orders"}', values: 100x30 }
    promql_expr_test:
      - expr: count by (alertname, instance, table) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="DiskFillsUp",instance="growing"}', value: 1 }
          - { labels: '{alertname="DiskFillsUp",instance="full"}', value: 1 }
          - { labels: '{alertname="SlowDisk",instance="ill"}', value: 1 }
          - { labels: '{alertname="SnapshotOverdue",instance="ill"}', value: 1 }
          - { labels: '{alertname="ExecutionAtItsLimit",instance="ill"}', value: 1 }
          - { labels: '{alertname="LedgerTableFillsUp",table="orders"}', value: 1 }
