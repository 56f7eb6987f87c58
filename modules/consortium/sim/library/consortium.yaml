# A fifth organisation joins a consortium and a founder is removed, during a partition and a kill: only members ever write.
# yaml-language-server: $schema=../../../../chaos/scenario/scenario.schema.json
version: 1
name: consortium
seed: 2801
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
members:
  seats: 4
  parameters: { answerMs: 10000, absentMs: 2000 }
  changes:
    - { type: join, validator: 4, at: 1s }
    - { type: expel, validator: 3, at: 2s }
modules:
  genesis: [{ name: consortium }]
faults:
  - { type: partition, groups: [[1], [0, 2, 3, 4]], at: 500ms, for: 2s }
  - { type: kill, validator: 2, at: 8s, for: 1s }
phases: { faultsMs: 12s, settleMsMax: 90s }
expect: pass
