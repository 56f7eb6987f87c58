# A plan activates a module on a running chain, and a later one replaces it by version 2, while validators crash, restart from snapshots and are
# cut off. Operations come open, sealed and in builders' bundles.
# yaml-language-server: $schema=../../scenario/scenario.schema.json
version: 1
name: modules_upgrade
seed: 9261
revision: 0
protocol: { snapshotBlocks: 10 }
sealing: { perSecond: 1, keygenWindowMs: 500 }
builders: [{ bundlesPerSecond: 10 }]
modules:
  perSecond: 70
  upgrades:
    - { at: 200ms, modules: [{ name: lockers, version: 1, parameters: { lifeBlocks: 25 } }] }
    - { at: 3.5s, modules: [{ name: lockers, version: 2, parameters: { lifeBlocks: 8 } }] }
workload: { clients: 2, perSecond: 8 }
faults:
  - { type: kill, validator: 1, at: 500ms, for: 600ms }
  - { type: kill, validator: 2, unsynced: torn, at: 2.8s, for: 300ms }
  - { type: partition, groups: [[0, 1, 2, 4], [3]], at: 3.7s, for: 900ms }
  - { type: kill, validator: 0, at: 5.8s, for: 300ms }
phases: { faultsMs: 6.5s }
expect: pass
