# The sealing key follows a leave, a join and a key rotation during a partition, and sealed transactions keep opening.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: members_partition_sealed
seed: 941
validators: 6
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
sealing: { keygenWindowMs: 1000, perSecond: 3, mix: { valid: 3, failing: 1 } }
members:
  seats: 4
  parameters: { answerMs: 10000, absentMs: 2000 }
  changes:
    - { type: leave, validator: 0, at: 4.4s }
    - { type: join, validator: 4, at: 4.5s }
    - { type: rotate, validator: 1, to: 5, at: 8s }
workload: { perSecond: 3 }
faults:
  - { type: partition, groups: [[0], [1, 2, 3, 4, 5]], at: 4s, for: 11s }
phases: { faultsMs: 17s, settleMsMax: 90s }
expect: pass
