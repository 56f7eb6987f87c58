# While one validator is cut off, it leaves, a newcomer joins and another gets new keys: all six nodes end with one state.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: members_partition
seed: 940
validators: 6
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
members:
  seats: 4
  parameters: { answerMs: 10000, absentMs: 2000 }
  changes:
    - { type: leave, validator: 0, at: 400ms }
    - { type: join, validator: 4, at: 500ms }
    - { type: rotate, validator: 1, to: 5, at: 4s }
workload: { perSecond: 5, mix: { transfer: 1 } }
faults:
  - { type: partition, groups: [[0], [1, 2, 3, 4, 5]], at: 200ms, for: 14.5s }
phases: { faultsMs: 15s, settleMsMax: 90s }
expect: pass
