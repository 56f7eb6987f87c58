# V3 is cut off while the others go on, and then V0 is killed.
version: 1
name: names
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000, heartbeatMs: 10000 }
workload: { perSecond: 2, mix: { transfer: 1 } }
faults:
  - { type: partition, groups: [[0, 1, 2], [3]], at: 3s, for: 10s }
  - { type: kill, validator: 0, at: 14s, for: 1s }
phases: { faultsMs: 16s }
