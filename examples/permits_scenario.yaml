# V3 is cut off, and V2 is killed. V1 equivocates throughout. The schema changes, and a fifth organisation replaces V0.
version: 1
name: permits
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
modules:
  genesis: [{ name: consortium }, { name: permits, version: 1 }]
  upgrades: [{ at: 6s, modules: [{ name: permits, version: 2 }] }]
members:
  seats: 4
  parameters: { answerMs: 10s }
  changes:
    - { type: join, validator: 4, at: 14s }
    - { type: leave, validator: 0, at: 15s }
faults:
  - { type: partition, groups: [[0, 1, 2, 4], [3]], at: 3s, for: 8s }
  - { type: kill, validator: 2, at: 13s, for: 1s }
byzantine:
  - { validator: 1, strategy: equivocatingLeader, chance: 30% }
phases: { faultsMs: 25s }
