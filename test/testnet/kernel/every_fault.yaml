# Each fault that the kernel makes, once and briefly. Validator 3 is killed so that its peers ask for its name. No connection between the
# others breaks while that name is dead, and no snapshot precedes the power cut.
version: 1
seed: 7
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: reset, from: 0, to: all, at: 500ms }
  - { type: drop, from: all, to: all, chance: 10%, at: 1s, for: 2s }
  - { type: halfOpen, from: 3, to: [0, 1, 2], at: 3s }
  - { type: partition, groups: [[0, 1, 3], [2]], at: 4s, for: 1500ms }
  - { type: cut, from: [0, 1], to: 2, at: 5500ms, for: 1500ms }
  - { type: freeze, from: 2, to: [0, 1], at: 5500ms, for: 1500ms }
  - { type: powerCut, validator: 2, at: 7s, for: 100ms }
  - { type: diskFull, validator: 1, at: 8s, for: 3s }
  - { type: deadName, validator: 3, at: 11s, for: 3s }
  - { type: kill, validator: 3, at: 11s, for: 3s }
phases: { faultsMs: 14s, settleMsMax: 2m }
