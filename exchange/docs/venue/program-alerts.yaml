# Alert rules for the maker, and for all programs that pay fees: promtool check rules program-alerts.yaml
# Scrape reporters, the maker and gateways in a job with "programs" in its name, and without "sealstone".
groups:
  - name: sealstone-programs
    rules:
      - alert: ProgramDown
        expr: up{job=~".*programs.*"} == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "The program at {{ $labels.instance }} serves no metrics."
      - alert: FeeFundsLow
        expr: sealstone_fee_funds_low == 1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.account }} is low on {{ $labels.asset }} for its fees."
          action: Top it up. The program's log names the command.
      - alert: FeeFundsEnding
        expr: sealstone_fee_funds_left_seconds < 12 * 3600
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.account }} reaches its reserve of {{ $labels.asset }} in {{ $value | humanizeDuration }}."
          action: Top it up. The program's log names the command.
      - alert: MakerFailing
        expr: sealstone_maker_failing == 1
        for: 2m
        labels: { severity: page }
        annotations:
          summary: The maker cannot read or send, or it waits for its capital. Its log says which.
      - alert: MakerNotQuoting
        expr: sealstone_maker_quoting == 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "The maker does not quote {{ $labels.feed }}. Its log says why."
      - alert: MakerLosing
        expr: sealstone_maker_loss / sealstone_maker_loss_limit > 0.5
        labels: { severity: page }
        annotations:
          summary: "The maker has used {{ $value | humanizePercentage }} of its loss limit, and its quotes shrink."
          action: Widen its spread, or deposit margin for it.
