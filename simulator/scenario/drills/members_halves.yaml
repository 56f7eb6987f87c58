# The nodes split into halves just before an epoch closes: neither half decides, and afterwards all agree on the next set.
version: 1
name: members_halves
seed: 942
validators: 6
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
members:
  seats: 4
  parameters: { answerMs: 10000, absentMs: 2000 }
  changes:
    - { type: join, validator: 4, atMs: 500 }
    - { type: rotate, validator: 1, to: 5, atMs: 6000 }
    - { type: leave, validator: 0, atMs: 6500 }
workload: { perSecond: 10 }
faults:
  - { when: { on: closing, nth: 1 }, action: { type: partition, groups: [[0, 1, 4], [2, 3, 5]] }, forMs: 8000 }
phases: { faultsMs: 18000, settleMsMax: 90000 }
expect: pass
