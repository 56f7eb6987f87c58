# Alert rules for Prometheus: promtool check rules alerts.yaml
# They expect one scrape job for each network, with "sealstone" in its name.
groups:
  - name: sealstone
    rules:
      - alert: NothingBecomesFinal
        # increase needs two samples. Where a minute has only one, as at the default scrape interval, the longer range decides.
        expr: max by (job) (increase(sealstone_final_height[1m]) or increase(sealstone_final_height[3m])) == 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: No node has seen a new final block for a minute.
          action: Ask any validator why, `sealstone why --node URL`, or read whyNotFinal in /v1/status.
      # A failed scrape ends all series of its node, and with them every alert below.
      - alert: NodeDown
        expr: up{job=~".*sealstone.*"} == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} serves no metrics: it is down, cannot be reached, or its disk is full."
          action: Ask it for /v1/status. With 503 diskFull, see "A full disk" in docs/reference/node.md; without an answer, read its log.
      - alert: NoNodeAnswers
        expr: absent(sealstone_final_height)
        for: 1m
        labels: { severity: page }
        annotations:
          summary: No node serves metrics, so the chain may stand still.
          action: Look at the targets of Prometheus. Either all nodes fail, or none is listed any more.
      # Chaos runs evaluate NodeDown and the next two rules, so these keep to one metric, one aggregation and one comparison.
      - alert: NotVoting
        expr: sealstone_voting == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The votes of the validator of {{ $labels.instance }} reach no quorum, so the chain tolerates one failure less."
          action: Restart no other validator. Ask `sealstone why --node URL`, and see "Voting" in docs/operate/monitoring.md.
      - alert: ValidatorSilent
        expr: avg by (job, validator) (sealstone_validator_voting) <= 0.5
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "Validator {{ $labels.validator }} sends no timely prepare votes, so the chain tolerates one failure less."
          action: Restart no other validator, and tell its operator. See "Voting" in docs/operate/monitoring.md.
      - alert: ClockOffset
        expr: abs(sealstone_median_clock_offset_seconds) > 1
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the validators' by {{ $value | humanizeDuration }}. Only 2 s are tolerated."
          action: Check its NTP. See "Clocks" in docs/operate/monitoring.md.
      - alert: SigningStopped
        expr: sealstone_signing_stopped == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has stopped signing for safety."
          action: Read its log and "Signing again" in docs/operate/restore.md before you restart it.
      - alert: SignerUnreachable
        expr: sealstone_signer_connected == 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} does not reach its signer, so it can neither vote nor take over."
          action: Read its log and "Without the signer" in docs/operate/standby.md. It goes on by itself when the signer is back.
      - alert: StateDiverged
        expr: sealstone_diverged == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} computed another state than a quorum has certified."
          action: Keep its data directory, and follow "After a divergence" in the manual.
      - alert: SignatureTablesDisagree
        expr: sealstone_signature_table_differences_total > 0
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} got another verdict on a signature from a table than from libsodium, and has turned its tables off."
          action: Read its log and "Tables for busy keys" in docs/reference/node.md before you restart it.
      - alert: ForgeryFound
        expr: sealstone_shared_forgery_found == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has found a forged signature in a validator's batch, and may have accepted others."
          action: Follow "After a forgery" in docs/concepts/shared-checks.md.
      - alert: OwnNodeUnreachable
        expr: sealstone_own_nodes - sealstone_own_nodes_connected > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is closed, and cannot reach {{ $value }} of its own full nodes."
      - alert: ValidatorBehind
        expr: max by (job) (sealstone_final_height) - on (job) group_right () sealstone_executed_height > 100
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} blocks behind."
      - alert: PeerUnreachable
        expr: sealstone_unreachable_peers > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $value }} of its configured peers."
      - alert: BlockTimeAhead
        expr: sealstone_block_time_ahead_seconds > 2
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "Block time is {{ $value | humanizeDuration }} ahead of the clock of {{ $labels.instance }}."
          action: Compare that clock with a time server. If it is right, nothing expires meanwhile; see "Wrong clocks" in docs/concepts/time.md.
      - alert: LeadersFail
        expr: sealstone_lost_views > 2
        for: 15s
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value }} views in a row without a block."
      - alert: SlowLeader
        expr: avg by (job, validator) (avg_over_time(sealstone_leader_slow[5m])) > 0.5
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "Validator {{ $labels.validator }} is much slower than the other leaders, and loses turns."
          action: Tell its operator. See "Slow leaders" in docs/operate/monitoring.md.
      - alert: DiskFillsUp
        expr: >-
          sealstone_disk_free_bytes / sealstone_disk_size_bytes < 0.05 or
          (sealstone_disk_free_bytes / sealstone_disk_size_bytes < 0.25 and predict_linear(sealstone_disk_free_bytes[1h], 6 * 3600) < 0)
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full, or will be in six hours. With a full one it stops signing."
          action: Free some disk space, or lower "history" in its configuration (docs/concepts/pruning.md).
      - alert: SlowDisk
        expr: rate(sealstone_store_sync_seconds_sum[5m]) / rate(sealstone_store_sync_seconds_count[5m]) > 0.02
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "A sync takes {{ $value | humanizeDuration }} on {{ $labels.instance }}, and each of its votes waits for one."
          action: Look for others that use its disk, or move the data directory to a faster one.
      - alert: SnapshotOverdue
        expr: sealstone_executed_height - sealstone_snapshot_height > 10000
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has executed {{ $value }} blocks since its last snapshot. It cannot prune them, and a start executes them again."
          action: Look for "snapshot" in its log.
      - alert: ExecutionAtItsLimit
        expr: rate(sealstone_ledger_execution_seconds_sum[5m]) > 0.7
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "Executing blocks takes {{ $value | humanizePercentage }} of the time of {{ $labels.instance }}."
          action: Unless it is catching up, give it a faster core.
      - alert: RowDepositsRise
        expr: >-
          max by (job, table) (sealstone_ledger_records / sealstone_ledger_records_max >= 0.5
          and (sealstone_ledger_row_deposit or sealstone_ledger_records{table="depositRecords"}))
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "The table of {{ $labels.table }} is {{ $value | humanizePercentage }} full. The deposit of a new row doubles with every further 32nd."
          action: The table depositors of the module revision shows who has locked them. For depositRecords, add memory and raise recordsMax.
      - alert: LedgerTableFillsUp
        expr: max by (job, table) (sealstone_ledger_records / sealstone_ledger_records_max) > 0.9
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "The table of {{ $labels.table }} is {{ $value | humanizePercentage }} full. In a full one, operations that need a new record fail."

      - alert: MarketHalted
        expr: max by (job) (sealstone_markets_halted) > 0
        labels: { severity: page }
        annotations:
          summary: "A failed check has halted {{ $value }} markets. The log names the check; the venue reopens them."
      - alert: FarJump
        expr: max by (job, feed) (max_over_time(sealstone_feed_far_jump_seconds[2m])) > 0
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.feed }} has moved far beyond its margin rate. If that lasts five minutes, it becomes the index."
          action: Compare "sealstone feed list" with other venues. If it is wrong, the guardian runs "sealstone feed hold" now.
      - alert: FeedHeld
        expr: max by (job, feed) (sealstone_feed_held_seconds) > 0
        labels: { severity: ticket }
        annotations:
          summary: "The guardian holds {{ $labels.feed }}, so its index would not follow a real crash. End the hold once the sources are right."
      - alert: ContractNotLive
        expr: max by (job, market, feed) (sealstone_margin_live) == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "The perpetual on {{ $labels.feed }} is stale or halted, so its positions are not liquidated on the book."
          action: See its status with "sealstone perp contract list", and its reporters with "sealstone feed list".
      - alert: FundNearFloor
        expr: max by (job, market, feed) (sealstone_margin_fund_equity_grains) < 1.15 * max by (job, market, feed) (sealstone_margin_fund_floor_grains)
        labels: { severity: page }
        annotations:
          summary: "The fund of {{ $labels.feed }} has lost over half of what it may lose in this hour. At its floor, winners are deleveraged."
          action: Add to it with "sealstone perp contract fund", or bring in backstops.
      - alert: OpenInterestNearCap
        expr: max by (job, market, feed) (sealstone_margin_initial_rate_rise_ratio) > 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "Open interest on {{ $labels.feed }} is above half of its cap, so the initial rate has risen by {{ $value | humanizePercentage }}."
      - alert: TickCoarse
        expr: max by (job, market, feed) (sealstone_margin_tick_maintenance_ratio) > 0.025
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "One tick of {{ $labels.feed }} is {{ $value | humanizePercentage }} of the maintenance margin. Above 10%, positions can only shrink."
          action: Announce a finer one with "sealstone perp contract tick".
      - alert: Deleveraging
        expr: max by (job, asset) (increase(sealstone_margin_deleveraged_total[10m])) > 0
        labels: { severity: page }
        annotations:
          summary: "A fund in asset {{ $labels.asset }} has reached its floor, and winning positions were closed."
      - alert: ProfitsFrozen
        expr: max by (job) (sealstone_margin_profits_frozen) == 1
        labels: { severity: ticket }
        annotations:
          summary: "No profit is released for withdrawal: the guardian has frozen it, or the waiting time has just changed."
          action: See until when with "sealstone perp risk".
      - alert: LendingPoolBelowZero
        expr: min by (job, asset) (sealstone_lending_pool_grains) < 0
        labels: { severity: page }
        annotations:
          summary: "The lending pool of asset {{ $labels.asset }} is below zero, so margin accounts hold more than can be paid out."
          action: The venue's uncollected fees pay for it. See "sealstone lend pools", and bid for the collateral that it has seized.
