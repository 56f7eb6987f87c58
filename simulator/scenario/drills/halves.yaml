# Two against two: neither half finalizes anything alone, and the chain resumes when the partition heals.
version: 1
name: halves
seed: 901
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: partition, groups: [[0, 1], [2, 3]] }, forMs: 5000 }
phases: { faultsMs: 8000, settleMsMax: 30000 }
expect: pass
