# The sealing key follows a leave, a join and a key rotation during a partition, and sealed transactions keep opening.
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
    - { type: leave, validator: 0, atMs: 4400 }
    - { type: join, validator: 4, atMs: 4500 }
    - { type: rotate, validator: 1, to: 5, atMs: 8000 }
workload: { perSecond: 3 }
faults:
  - { when: { on: time, atMs: 4000 }, action: { type: partition, groups: [[0], [1, 2, 3, 4, 5]] }, forMs: 11000 }
phases: { faultsMs: 17000, settleMsMax: 90000 }
expect: pass
