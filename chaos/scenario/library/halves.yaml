# Two against two: neither half finalizes anything alone, and the chain resumes when the partition heals.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: halves
seed: 901
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: partition, groups: [[0, 1], [2, 3]], at: 1s, for: 5s }
phases: { faultsMs: 8s, settleMsMax: 30s }
expect: pass
