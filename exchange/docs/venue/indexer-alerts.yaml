# The alert rule for the back office: promtool check rules indexer-alerts.yaml
# Scrape it in the job of program-alerts.yaml, which alerts when it is down.
groups:
  - name: indexer
    rules:
      - alert: IndexBehind
        expr: time() - sealstone_indexer_block_timestamp_seconds > 300
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: The back office is more than five minutes behind.
          action: Its log says what it waits for. Act before its node prunes those blocks.
