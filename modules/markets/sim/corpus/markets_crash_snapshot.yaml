# Makers and takers trade, sealed, open and in bundles, while validators crash, are cut in two, and one begins anew from a snapshot. What lies in the markets is
# conserved, reserves are what open orders need, and no book is crossed, after every block (MC1, MC2, MC3); all state roots are as the model has them.
version: 1
name: markets_crash_snapshot
seed: 1201
protocol: { snapshotBlocks: 16 }
sealing: { perSecond: 6 }
builders: [{ bundlesPerSecond: 2 }]
markets: { perSecond: 30 }
workload: { clients: 1, perSecond: 4, mix: { transfer: 6, linked: 1 } }
faults:
  - { when: { on: time, atMs: 1500 }, action: { type: crash, validator: 1, unsynced: lost }, forMs: 400 }
  - { when: { on: time, atMs: 2500 }, action: { type: partition, groups: [[0, 1, 4], [2, 3]] }, forMs: 700 }
  - { when: { on: time, atMs: 3600 }, action: { type: wipe, validator: 2 }, forMs: 300 }
expect: pass
