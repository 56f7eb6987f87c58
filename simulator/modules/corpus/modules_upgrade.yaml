# A plan activates a module on a running chain, and a later one replaces it by version 2, while validators crash, restart from snapshots and are
# cut off. Operations come open, sealed and in builders' bundles.
version: 1
name: modules_upgrade
seed: 9261
protocol: { snapshotBlocks: 10 }
sealing: { perSecond: 1, keygenWindowMs: 500 }
builders: [{ bundlesPerSecond: 10 }]
modules:
  perSecond: 70
  upgrades:
    - { atMs: 200, modules: [{ name: lockers, version: 1, parameters: { lifeBlocks: 25 } }] }
    - { atMs: 3500, modules: [{ name: lockers, version: 2, parameters: { lifeBlocks: 8 } }] }
workload: { clients: 2, perSecond: 8 }
faults:
  - { when: { on: time, atMs: 500 }, action: { type: crash, validator: 1 }, forMs: 600 }
  - { when: { on: time, atMs: 2800 }, action: { type: crash, validator: 2, unsynced: torn }, forMs: 300 }
  - { when: { on: time, atMs: 3700 }, action: { type: partition, groups: [[0, 1, 2, 4], [3]] }, forMs: 900 }
  - { when: { on: time, atMs: 5800 }, action: { type: crash, validator: 0 }, forMs: 300 }
phases: { faultsMs: 6500 }
expect: pass
