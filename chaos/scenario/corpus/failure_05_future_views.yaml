# Votes for far-future views must neither fill memory nor advance any validator's view.
# Covers: failure 5
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_05_future_views
seed: 45
validators: 4
byzantine:
  - { validator: 1, strategy: futureViewFlood }
expect: pass
