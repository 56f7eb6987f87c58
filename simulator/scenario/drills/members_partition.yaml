# While one validator is cut off, it leaves, a newcomer joins and another gets new keys: all six nodes end with one state.
version: 1
name: members_partition
seed: 940
validators: 6
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
members:
  seats: 4
  parameters: { answerMs: 10000, absentMs: 2000 }
  changes:
    - { type: leave, validator: 0, atMs: 400 }
    - { type: join, validator: 4, atMs: 500 }
    - { type: rotate, validator: 1, to: 5, atMs: 4000 }
workload: { perSecond: 5, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 200 }, action: { type: partition, groups: [[0], [1, 2, 3, 4, 5]] }, forMs: 14500 }
phases: { faultsMs: 15000, settleMsMax: 90000 }
expect: pass
