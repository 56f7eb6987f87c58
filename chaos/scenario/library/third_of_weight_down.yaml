# A third of the weight is down: the others are exactly two thirds, which is no quorum, so nothing becomes final.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: third_of_weight_down
seed: 933
weights: [4, 3, 3, 2]
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 10 }
faults:
  - { type: kill, validator: 0, unsynced: kept, at: 2s }
phases: { faultsMs: 9s, settleMsMax: 30s }
expect: stall
