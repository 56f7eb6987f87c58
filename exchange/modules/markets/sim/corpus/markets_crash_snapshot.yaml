# Makers and takers trade, sealed, open and in bundles, while validators crash, are cut in two, and one loses its store. What
# lies in the markets is conserved, reserves are what open orders need, and no book is crossed, after every block; all state roots are as
# the model has them.
# Covers: MC1, MC2, MC3
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: markets_crash_snapshot
seed: 1201
protocol: { snapshotBlocks: 16 }
sealing: { perSecond: 6 }
builders: [{ bundlesPerSecond: 2 }]
markets: { perSecond: 30, version: 1 }
workload: { clients: 1, perSecond: 4, mix: { transfer: 6, linked: 1 } }
faults:
  - { type: kill, validator: 1, at: 1.5s, for: 400ms }
  - { type: partition, groups: [[0, 1, 4], [2, 3]], at: 2.5s, for: 700ms }
  - { type: wipe, validator: 2, at: 3.6s, for: 300ms }
expect: pass
