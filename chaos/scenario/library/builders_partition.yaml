# Partitions and link faults cut off two builders, while orders are encrypted and a leader equivocates: bids and bonds hold.
# Covers: CF30
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_partition
seed: 934
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
sealing: { keygenWindowMs: 1000, perSecond: 2, mix: { valid: 1 } }
markets: { perSecond: 4 }
builders: [{ strategy: plain }, { strategy: aggressive }]
workload: { perSecond: 6, mix: { transfer: 1 } }
byzantine:
  - { validator: 3, strategy: equivocatingLeader, chance: 50% }
faults:
  # Builder 5 is in no group, so it reaches nobody.
  - { type: partition, groups: [[0, 1, 2, 3, 4]], at: 5s, for: 3s }
  - { type: partition, groups: [[0, 1, 4], [2, 3, 5]], at: 9s, for: 2s }
  - { type: cut, from: all, to: 4, bothWays: false, at: 12s, for: 3s }
  - { type: delay, from: [4, 5], to: all, bothWays: false, by: 50ms..150ms, at: 12s, for: 5s }
phases: { faultsMs: 18s, settleMsMax: 60s }
expect: pass
