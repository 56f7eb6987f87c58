# Few records may have deposits, so their price rises. A plan migrates the lockers, and validators restart from snapshots.
# yaml-language-server: $schema=../../scenario/scenario.schema.json
version: 1
name: modules_deposits
seed: 4901
protocol: { snapshotBlocks: 10 }
modules:
  perSecond: 40
  genesis:
    - { name: revision, version: 1, parameters: { recordDeposit: "1", recordsMax: 48 } }
    - { name: lockers, version: 1 }
  upgrades:
    - { at: 1.5s, modules: [{ name: lockers, version: 2 }] }
workload: { clients: 2, perSecond: 8 }
faults:
  - { type: kill, validator: 1, at: 800ms, for: 600ms }
phases: { faultsMs: 3s }
expect: pass
