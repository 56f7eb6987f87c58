# Six regions and unequal weights: the heavy validator is the farthest, so that a quorum takes either it or all others but the lightest.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: regions_unequal_weights
seed: 40
weights: [3, 2, 2, 2, 1, 4]
topology: { type: regions, regions: [north, west, east, south, island, far], matrix: small, jitter: 0.2 }
protocol: { deltaMsMin: 100, deltaMsMax: 2000, resendMs: 500 }
workload: { perSecond: 6 }
faults:
  - { type: kill, validator: 5, at: 2s, for: 2.5s }
  - { type: pause, validator: 0, when: { on: leader, validator: 0, nth: 2 }, for: 800ms }
phases: { faultsMs: 8s }
expect: pass
