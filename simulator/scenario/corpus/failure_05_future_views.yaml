# Failure 5: votes for far-future views must neither fill memory nor advance any validator's view.
version: 1
name: failure_05_future_views
seed: 45
validators: 4
byzantine:
  - { validator: 1, strategy: futureViewFlood }
expect: pass
