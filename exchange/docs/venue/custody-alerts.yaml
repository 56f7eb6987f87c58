# Alert rules for the witnesses, relayers and watchers: promtool check rules custody-alerts.yaml
# They expect a scrape job with "custody" in its name, and without "sealstone", which is for nodes.
# The times are for Ethereum and a delay of 20 minutes.
groups:
  - name: custody
    rules:
      - alert: CustodyBooksDisagree
        expr: sealstone_custody_books_agree == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: The contract does not cover the books, or the module has applied entries that the contract lacks.
          action: Run "sealstone custody status" with a second EVM node, and see exchange/docs/venue/custody-recovery.md.
      - alert: CustodyPaused
        expr: max by (job) (sealstone_custody_paused) == 1
        labels: { severity: page }
        annotations:
          summary: The custody contract is paused, so nobody can deposit or withdraw.
          action: See "A pause" in exchange/docs/venue/custody.md.
      - alert: CustodyRequestUnmatched
        expr: sealstone_custody_unmatched_requests > 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} finds no record for a request, and will pause the contract. Its node is down, or the request is forged."
      - alert: CustodyLogAlarm
        expr: max by (job) (delta(sealstone_custody_log_alarms[30m])) > 0
        labels: { severity: page }
        annotations:
          summary: The contract has made a forged payment, or a deposit has credited nobody.
      - alert: CustodyChangeProposed
        expr: max by (job) (sealstone_custody_change_proposed) == 1
        labels: { severity: ticket }
        annotations:
          summary: The owner has proposed other witnesses or limits. Check them with "sealstone custody status".
      - alert: CustodySettingsDisagree
        expr: sealstone_custody_settings_agree == 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: The contract and the module differ in witnesses, decimals or the limit.
      - alert: CustodyWitnessLags
        expr: >-
          sealstone_custody_witness_finalized_entries < sealstone_custody_witness_applied_entries offset 10m
          or time() - sealstone_custody_witness_finalized_timestamp_seconds > 3600
        labels: { severity: ticket }
        annotations:
          summary: "The EVM node of the witness {{ $labels.instance }} is behind, or the EVM chain does not finalize."
      - alert: CustodyDepositsStall
        expr: sealstone_custody_witness_applied_entries < sealstone_custody_witness_finalized_entries offset 10m
        labels: { severity: page }
        annotations:
          summary: "An entry that {{ $labels.instance }} saw finalized 10 minutes ago is not applied. No quorum reports it, or that witness's node is behind."
      - alert: CustodyWithdrawalWaits
        expr: time() - min by (job) (sealstone_custody_oldest_withdrawal_timestamp_seconds) > 7200
        labels: { severity: ticket }
        annotations:
          summary: A withdrawal is unpaid after two hours. It waits for its turn under the daily limit, for witnesses, or for cheaper gas.
      - alert: CustodyWithdrawalUnpayable
        expr: max by (job) (sealstone_custody_unpayable_withdrawals) > 0
        for: 2h
        labels: { severity: ticket }
        annotations:
          summary: For two hours some withdrawal could not be paid, and was not voided. The relayer's log names it.
      - alert: CustodyTokenFrozen
        expr: max by (job) (sealstone_custody_token_frozen) == 1
        for: 2m
        labels: { severity: page }
        annotations:
          summary: The token refuses every transfer of the contract. Ask its issuer.
      - alert: CustodyExitProposed
        expr: max by (job) (sealstone_custody_exit_proposed) == 1
        labels: { severity: page }
        annotations:
          summary: The owner has proposed to move the funds or to wind down. Check it with "sealstone custody status".
      - alert: CustodyPaymentsHeld
        expr: max by (job) (sealstone_custody_payments_held) == 1
        labels: { severity: page }
        annotations:
          summary: The owner has replaced the witnesses at once. Check the new list before payments go on.
      - alert: CustodyReturnPending
        expr: max by (job) (sealstone_custody_pending_returns) > 0
        labels: { severity: page }
        annotations:
          summary: A quorum returns a plain transfer. If you have not asked for that, its keys are stolen, so pause the contract.
      - alert: CustodyOneProvider
        expr: sealstone_custody_witness_providers < 2
        labels: { severity: ticket }
        annotations:
          summary: "The witness {{ $labels.instance }} believes a single EVM provider. Fill its evm2.url, and restart it."
      - alert: CustodyCreditsStopped
        expr: max by (job) (sealstone_custody_credits_stopped) == 1
        labels: { severity: page }
        annotations:
          summary: A witness or the guardian has stopped credits. See exchange/docs/venue/custody-recovery.md.
      - alert: CustodyUnderRepair
        expr: max by (job) (sealstone_custody_under_repair) == 1
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: A repair has not ended after an hour, so nobody can withdraw.
      - alert: CustodyWatcherCannotPause
        expr: sealstone_custody_may_pause == 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "The watcher {{ $labels.instance }} has no right to pause. The owner must renew it."
      - alert: CustodyEtherLow
        expr: sealstone_custody_ether_balance < 0.05
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has only {{ $value }} ether for gas."
      - alert: CustodyProgramFails
        expr: sealstone_custody_task_failing == 1 or up{job=~".*custody.*"} == 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} is down, or one of its tasks has failed for five minutes. Its log says why."
