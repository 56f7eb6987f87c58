# V3 is cut off while the others go on, and then V0 is killed. V1 equivocates throughout.
version: 1
name: store
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 2, mix: { transfer: 1 } }
sealing: { perSecond: 0 }
faults:
  - { type: partition, groups: [[0, 1, 2], [3]], at: 3s, for: 12s }
  - { type: kill, validator: 0, at: 17s, for: 1s }
byzantine:
  - { validator: 1, strategy: equivocatingLeader, chance: 30% }
phases: { faultsMs: 20s }
