# Builders crash with torn writes, are cut off with a minority, and lose bids in transit, while a validator crashes and the validators are
# partitioned. A returning builder must neither repeat an executed group nor stall a view, and its promises in unexecuted blocks still bind
# its bond.
# Covers: B2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_crash_partition
seed: 802
builders:
  - { bond: 5000, bundlesPerSecond: 5 }
  - { strategy: aggressive, bond: 1000000, bundlesPerSecond: 5 }
workload: { clients: 2, perSecond: 16, mix: { transfer: 6, linked: 1, replay: 1 } }
faults:
  - { type: kill, validator: 4, unsynced: torn, at: 900ms, for: 700ms }
  - { type: partition, groups: [[0, 1, 2, 5], [3, 4]], at: 1.8s, for: 1.2s }
  - { type: kill, validator: 1, at: 2.5s, for: 500ms }
  - { type: link, from: [4, 5], to: all, loss: 40%, duplicate: 30%, reorder: 30%, reorderMs: 60ms, kinds: [bid], at: 3.4s, for: 1.5s }
  - { type: pause, validator: 5, at: 4.2s, for: 600ms }
expect: pass
