# Each fault that the kernel makes, once and briefly. All hit validator 3, so the quorum never depends on how fast TCP or a lookup
# recovers. Its peers ask for its name because it restarts, and closes its connections while its disk is full.
version: 1
seed: 7
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: drop, from: 3, to: [0, 1, 2], bothWays: true, chance: 20%, for: 1500ms }
  - { type: partition, groups: [[0, 1, 2], [1, 2, 3]], at: 1500ms, for: 2s }
  - { type: cut, from: 1, to: 3, at: 1500ms, for: 2s }
  - { type: freeze, from: 3, to: 2, at: 1500ms, for: 2s }
  - { type: reset, from: 3, to: all, at: 3500ms }
  - { type: halfOpen, from: 3, to: all, at: 4s }
  - { type: powerCut, validator: 3, at: 4500ms, for: 100ms }
  - { type: diskFull, validator: 3, at: 5s, for: 5s }
  - { type: deadName, validator: 3, at: 4s, for: 7s }
phases: { faultsMs: 11s, settleMsMax: 1m }
