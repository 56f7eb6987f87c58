# The validators restart cleanly one after the other, as in an upgrade: three are a quorum, and the chain continues.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: rolling_restart
seed: 908
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: restart, validator: 0, at: 500ms, for: 500ms }
  - { type: restart, validator: 1, at: 4.5s, for: 500ms }
  - { type: restart, validator: 2, at: 8.5s, for: 500ms }
  - { type: restart, validator: 3, at: 12.5s, for: 500ms }
phases: { faultsMs: 14s, settleMsMax: 30s }
expect: pass
