# A validator is killed during the evictions, all four are replaced, and then every cold account is revived twice at once.
# yaml-language-server: $schema=../../../../simulator/scenario/scenario.schema.json
version: 1
name: cold_turnover
seed: 3102
validators: 8
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 0, to: 4, at: 6s }
    - { type: rotate, validator: 1, to: 5, at: 9s }
    - { type: rotate, validator: 2, to: 6, at: 12s }
    - { type: rotate, validator: 3, to: 7, at: 15s }
modules:
  perSecond: 2
  genesis: [{ name: rent }]
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 2, at: 2.5s, for: 1.5s }
phases: { faultsMs: 26s, settleMsMax: 90s }
expect: pass
