# A plan activates a module, and a second one migrates it while a validator is down: all reach the same state by themselves.
version: 1
name: module_upgrade
seed: 2605
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
modules:
  upgrades:
    - { modules: [{ name: lockers, version: 1, parameters: { lifeBlocks: 30 } }] }
    - { atMs: 3500, modules: [{ name: lockers, version: 2, parameters: { lifeBlocks: 10 } }] }
workload: { perSecond: 5 }
faults:
  - { when: { on: time, atMs: 3000 }, action: { type: crash, validator: 2, unsynced: kept }, forMs: 3000 }
phases: { faultsMs: 8000, settleMsMax: 60000 }
expect: pass
