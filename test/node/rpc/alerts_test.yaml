# For promtool: which alerts fire, and which do not. Each check lists all that fire.
rule_files: [../../../docs/operate/alerts.yaml]
# As in production, most evaluations fall between two scrapes.
evaluation_interval: 7s
tests:
  - name: a healthy chain, scraped every 15s, never has an alert, not even a pending one
    interval: 15s
    input_series:
      - { series: 'sealstone_final_height{job="sealstone",instance="v0",pod="v0"}', values: 9+60x80 }
      - { series: 'sealstone_final_height{job="sealstone",instance="v1",pod="v1"}', values: 5+60x80 }
      - { series: 'sealstone_executed_height{job="sealstone",instance="v1",pod="v1"}', values: 4+60x80 }
      - { series: 'up{job="sealstone",instance="v0",pod="v0"}', values: 1x80 }
      - { series: 'up{job="other",instance="printer",pod="printer"}', values: 0x80 }
    promql_expr_test:
      - expr: count by (alertname) (count_over_time(ALERTS[20m]))
        eval_time: 20m
        exp_samples: []
  - name: a healthy chain, scraped every 1m, never has an alert, not even a pending one
    interval: 1m
    input_series:
      - { series: 'sealstone_final_height{job="sealstone",instance="v0",pod="v0"}', values: 9+60x20 }
      - { series: 'sealstone_final_height{job="sealstone",instance="v1",pod="v1"}', values: 5+60x20 }
      - { series: 'sealstone_executed_height{job="sealstone",instance="v1",pod="v1"}', values: 4+60x20 }
      - { series: 'up{job="sealstone",instance="v0",pod="v0"}', values: 1x20 }
      - { series: 'up{job="other",instance="printer",pod="printer"}', values: 0x20 }
    promql_expr_test:
      - expr: count by (alertname) (count_over_time(ALERTS[20m]))
        eval_time: 20m
        exp_samples: []
  - name: a chain that stops at 5m pages after 90 s, whatever another network does
    interval: 15s
    input_series:
      - { series: 'sealstone_final_height{job="sealstone",instance="v0",pod="v0"}', values: 0+15x20 300x60 }
      - { series: 'sealstone_final_height{job="sealstone",instance="v1",pod="v1"}', values: 0+15x20 300x60 }
      - { series: 'sealstone_executed_height{job="sealstone",instance="v1",pod="v1"}', values: 0+15x20 300x60 }
      - { series: 'sealstone_final_height{job="sealstone-two",instance="w0",pod="w0"}', values: 9000+15x80 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 6m40s
        exp_samples:
          - { labels: '{alertname="NothingBecomesFinal"}', value: 1 }
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="NothingBecomesFinal"}', value: 1 }
  - name: the same at the default scrape interval
    interval: 1m
    input_series:
      - { series: 'sealstone_final_height{job="sealstone",instance="v0",pod="v0"}', values: 0+60x5 300x15 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="NothingBecomesFinal"}', value: 1 }
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="NothingBecomesFinal"}', value: 1 }
  - name: all nodes go down at 5m
    interval: 15s
    input_series:
      - { series: 'sealstone_final_height{job="sealstone",instance="v0",pod="v0"}', values: 0+15x20 stale }
      - { series: 'sealstone_final_height{job="sealstone",instance="v1",pod="v1"}', values: 0+15x20 stale }
      - { series: 'up{job="sealstone",instance="v0",pod="v0"}', values: 1x20 0x60 }
      - { series: 'up{job="sealstone",instance="v1",pod="v1"}', values: 1x20 0x60 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="NoNodeAnswers"}', value: 1 }
          - { labels: '{alertname="NodeDown",instance="v0"}', value: 1 }
          - { labels: '{alertname="NodeDown",instance="v1"}', value: 1 }
  - name: all targets vanish, as deleted pods do
    interval: 15s
    input_series:
      - { series: 'sealstone_final_height{job="sealstone",instance="v0",pod="v0"}', values: 0+15x20 stale }
      - { series: 'up{job="sealstone",instance="v0",pod="v0"}', values: 1x20 stale }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="NoNodeAnswers"}', value: 1 }
  - name: the disk of v1 is full at 10m and its scrapes get 503; v2 only restarts
    interval: 15s
    input_series:
      - { series: 'sealstone_final_height{job="sealstone",instance="v0",pod="v0"}', values: 0+15x80 }
      - { series: 'sealstone_disk_free_bytes{job="sealstone",instance="v1",pod="v1"}', values: 40-1x40 stale }
      - { series: 'sealstone_disk_size_bytes{job="sealstone",instance="v1",pod="v1"}', values: 1000x40 stale }
      - { series: 'up{job="sealstone",instance="v1",pod="v1"}', values: 1x40 0x40 }
      - { series: 'up{job="sealstone",instance="v2",pod="v2"}', values: 1x74 0x3 1x2 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="DiskFillsUp",instance="v1"}', value: 1 }
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 19m30s
        exp_samples:
          - { labels: '{alertname="NodeDown",instance="v1"}', value: 1 }
  - name: consensus and peers, on targets that differ in a second label
    interval: 15s
    input_series:
      - { series: 'sealstone_final_height{job="sealstone",instance="well",pod="well"}', values: 1000+15x80 }
      - { series: 'sealstone_final_height{job="sealstone",instance="ill",pod="ill"}', values: 10x80 }
      - { series: 'sealstone_executed_height{job="sealstone",instance="well",pod="well"}', values: 990+15x80 }
      - { series: 'sealstone_executed_height{job="sealstone",instance="ill",pod="ill"}', values: 10x80 }
      - { series: 'sealstone_signing_stopped{job="sealstone",instance="well",pod="well"}', values: 0x80 }
      - { series: 'sealstone_signing_stopped{job="sealstone",instance="ill",pod="ill"}', values: 1x80 }
      - { series: 'sealstone_diverged{job="sealstone",instance="well",pod="well"}', values: 0x80 }
      - { series: 'sealstone_diverged{job="sealstone",instance="ill",pod="ill"}', values: 1x80 }
      - { series: 'sealstone_signature_table_differences_total{job="sealstone",instance="well",pod="well"}', values: 0x80 }
      - { series: 'sealstone_signature_table_differences_total{job="sealstone",instance="ill",pod="ill"}', values: 1x80 }
      - { series: 'sealstone_shared_forgery_found{job="sealstone",instance="well",pod="well"}', values: 0x80 }
      - { series: 'sealstone_shared_forgery_found{job="sealstone",instance="ill",pod="ill"}', values: 1x80 }
      - { series: 'sealstone_own_nodes{job="sealstone",instance="well",pod="well"}', values: 2x80 }
      - { series: 'sealstone_own_nodes{job="sealstone",instance="ill",pod="ill"}', values: 2x80 }
      - { series: 'sealstone_own_nodes_connected{job="sealstone",instance="well",pod="well"}', values: 2x80 }
      - { series: 'sealstone_own_nodes_connected{job="sealstone",instance="ill",pod="ill"}', values: 1x80 }
      - { series: 'sealstone_unreachable_peers{job="sealstone",instance="well",pod="well"}', values: 0x80 }
      - { series: 'sealstone_unreachable_peers{job="sealstone",instance="ill",pod="ill"}', values: 1x80 }
      - { series: 'sealstone_lost_views{job="sealstone",instance="well",pod="well"}', values: 2x80 }
      - { series: 'sealstone_lost_views{job="sealstone",instance="ill",pod="ill"}', values: 3x80 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="ValidatorBehind",instance="ill"}', value: 1 }
          - { labels: '{alertname="SigningStopped",instance="ill"}', value: 1 }
          - { labels: '{alertname="StateDiverged",instance="ill"}', value: 1 }
          - { labels: '{alertname="SignatureTablesDisagree",instance="ill"}', value: 1 }
          - { labels: '{alertname="PeerUnreachable",instance="ill"}', value: 1 }
          - { labels: '{alertname="ForgeryFound",instance="ill"}', value: 1 }
          - { labels: '{alertname="OwnNodeUnreachable",instance="ill"}', value: 1 }
          - { labels: '{alertname="LeadersFail",instance="ill"}', value: 1 }
  - name: a leader that most nodes find slow, and one that only a single node does
    interval: 15s
    input_series:
      - { series: 'sealstone_final_height{job="sealstone",instance="a"}', values: 1000+15x80 }
      - { series: 'sealstone_leader_slow{job="sealstone",instance="a",validator="2"}', values: 1x80 }
      - { series: 'sealstone_leader_slow{job="sealstone",instance="b",validator="2"}', values: 0x80 }
      - { series: 'sealstone_leader_slow{job="sealstone",instance="a",validator="3"}', values: 1x80 }
      - { series: 'sealstone_leader_slow{job="sealstone",instance="b",validator="3"}', values: 1x80 }
    promql_expr_test:
      - expr: count by (alertname, validator) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="SlowLeader",validator="3"}', value: 1 }
  - name: storage and ledger
    interval: 1m
    input_series:
      - { series: 'sealstone_final_height{instance="well"}', values: 20000+10x30 }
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
      - { series: 'sealstone_ledger_records{instance="well",table="pendings"}', values: 50x30 }
      - { series: 'sealstone_ledger_records_max{instance="well",table="pendings"}', values: 100x30 }
      - { series: 'sealstone_ledger_row_deposit{instance="well",table="pendings"}', values: 2000x30 }
      - { series: 'sealstone_markets_halted{instance="well"}', values: 0x20 1x10 }
    promql_expr_test:
      - expr: count by (alertname, instance, table) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="DiskFillsUp",instance="growing"}', value: 1 }
          - { labels: '{alertname="DiskFillsUp",instance="full"}', value: 1 }
          - { labels: '{alertname="SlowDisk",instance="ill"}', value: 1 }
          - { labels: '{alertname="SnapshotOverdue",instance="ill"}', value: 1 }
          - { labels: '{alertname="ExecutionAtItsLimit",instance="ill"}', value: 1 }
          - { labels: '{alertname="RowDepositsRise",table="pendings"}', value: 1 }
          - { labels: '{alertname="LedgerTableFillsUp",table="orders"}', value: 1 }
          - { labels: '{alertname="MarketHalted"}', value: 1 }
  - name: a far jump pages at its first sample, and a hold is not forgotten
    interval: 1m
    input_series:
      - { series: 'sealstone_final_height{instance="v0"}', values: 0+60x10 }
      - { series: 'sealstone_feed_far_jump_seconds{feed="BTC/USD"}', values: 0x9 1 }
      - { series: 'sealstone_feed_far_jump_seconds{feed="ETH/USD"}', values: 0x10 }
      - { series: 'sealstone_feed_held_seconds{feed="BTC/USD"}', values: 0x10 }
      - { series: 'sealstone_feed_held_seconds{feed="ETH/USD"}', values: 3600-60x10 }
    promql_expr_test:
      - expr: count by (alertname, feed) (ALERTS{alertstate="firing"})
        # The first evaluation after the sample at 10m.
        eval_time: 10m2s
        exp_samples:
          - { labels: '{alertname="FarJump",feed="BTC/USD"}', value: 1 }
          - { labels: '{alertname="FeedHeld",feed="ETH/USD"}', value: 1 }
  - name: of two perpetuals, only the troubled one has alerts
    interval: 1m
    input_series:
      - { series: 'sealstone_final_height{instance="v0"}', values: 0+60x30 }
      - { series: 'sealstone_margin_live{market="1"}', values: 1x30 }
      - { series: 'sealstone_margin_live{market="2"}', values: 1x10 0x20 }
      - { series: 'sealstone_margin_fund_equity_grains{market="1"}', values: 900x30 }
      - { series: 'sealstone_margin_fund_equity_grains{market="2"}', values: 800x30 }
      - { series: 'sealstone_margin_fund_floor_grains{market="1"}', values: 750x30 }
      - { series: 'sealstone_margin_fund_floor_grains{market="2"}', values: 750x30 }
      - { series: 'sealstone_margin_initial_rate_rise_ratio{market="1"}', values: 0x30 }
      - { series: 'sealstone_margin_initial_rate_rise_ratio{market="2"}', values: 0.1x30 }
      - { series: 'sealstone_margin_tick_maintenance_ratio{market="1"}', values: 0.02x30 }
      - { series: 'sealstone_margin_tick_maintenance_ratio{market="2"}', values: 0.03x30 }
      - { series: 'sealstone_margin_deleveraged_total{asset="1"}', values: 7x30 }
      - { series: 'sealstone_margin_deleveraged_total{asset="2"}', values: 0x20 7x10 }
      - { series: "sealstone_margin_profits_frozen", values: 0x20 1x10 }
      - { series: 'sealstone_lending_pool_grains{asset="1"}', values: 0x30 }
      - { series: 'sealstone_lending_pool_grains{asset="2"}', values: 5x20 -5x10 }
    promql_expr_test:
      - expr: count by (alertname, market, asset) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="ContractNotLive",market="2"}', value: 1 }
          - { labels: '{alertname="FundNearFloor",market="2"}', value: 1 }
          - { labels: '{alertname="OpenInterestNearCap",market="2"}', value: 1 }
          - { labels: '{alertname="TickCoarse",market="2"}', value: 1 }
          - { labels: '{alertname="Deleveraging",asset="2"}', value: 1 }
          - { labels: '{alertname="ProfitsFrozen"}', value: 1 }
          - { labels: '{alertname="LendingPoolBelowZero",asset="2"}', value: 1 }
  - name: a node without its signer pages, but neither a standby nor a short outage does
    interval: 15s
    input_series:
      - { series: 'sealstone_final_height{instance="a"}', values: 0+15x40 }
      - { series: 'sealstone_signer_connected{instance="a"}', values: 1x20 0x20 }
      - { series: 'sealstone_signer_connected{instance="b"}', values: 1x38 0 1 }
      - { series: 'sealstone_signer_active{instance="b"}', values: 0x40 }
    promql_expr_test:
      - expr: count by (alertname, instance) (count_over_time(ALERTS{alertstate="firing"}[10m]))
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="SignerUnreachable",instance="a"}', value: 1 }
  - name: block time that stays over 2 s ahead of a clock
    interval: 15s
    input_series:
      - { series: 'sealstone_final_height{job="sealstone",instance="v0",pod="v0"}', values: 0+15x20 }
      - { series: 'sealstone_block_time_ahead_seconds{job="sealstone",instance="v0",pod="v0"}', values: 600-15x20 }
      - { series: 'sealstone_block_time_ahead_seconds{job="sealstone",instance="v1",pod="v1"}', values: 2x20 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="BlockTimeAhead",instance="v0"}', value: 1 }
  - name: a validator with a slow clock, and one that only a single peer misses
    interval: 15s
    input_series:
      - { series: 'sealstone_final_height{job="sealstone",instance="v0",pod="v0"}', values: 0+15x20 }
      - { series: 'sealstone_voting{job="sealstone",instance="v0",pod="v0"}', values: 1x20 }
      - { series: 'sealstone_voting{job="sealstone",instance="v3",pod="v3"}', values: 0x20 }
      - { series: 'sealstone_validator_voting{job="sealstone",instance="v0",pod="v0",validator="3"}', values: 0x20 }
      - { series: 'sealstone_validator_voting{job="sealstone",instance="v1",pod="v1",validator="3"}', values: 0x20 }
      - { series: 'sealstone_validator_voting{job="sealstone",instance="v3",pod="v3",validator="3"}', values: 1x20 }
      - { series: 'sealstone_validator_voting{job="sealstone",instance="v0",pod="v0",validator="2"}', values: 1x20 }
      - { series: 'sealstone_validator_voting{job="sealstone",instance="v1",pod="v1",validator="2"}', values: 1x20 }
      - { series: 'sealstone_validator_voting{job="sealstone",instance="v3",pod="v3",validator="2"}', values: 0x20 }
      - { series: 'sealstone_median_clock_offset_seconds{job="sealstone",instance="v0",pod="v0"}', values: 0.1x20 }
      - { series: 'sealstone_peer_clock_offset_seconds{job="sealstone",instance="v0",pod="v0",validator="3"}', values: -5x20 }
      - { series: 'sealstone_median_clock_offset_seconds{job="sealstone",instance="v3",pod="v3"}', values: 5x20 }
    promql_expr_test:
      - expr: count by (alertname, instance, validator) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="NotVoting",instance="v3"}', value: 1 }
          - { labels: '{alertname="ValidatorSilent",validator="3"}', value: 1 }
          - { labels: '{alertname="ClockOffset",instance="v3"}', value: 1 }
