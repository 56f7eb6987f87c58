# A plan activates a module, and a second one migrates it while a validator is down: all reach the same state by themselves.
# yaml-language-server: $schema=../../scenario/scenario.schema.json
version: 1
name: module_upgrade
seed: 2605
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
modules:
  upgrades:
    - { modules: [{ name: lockers, version: 1, parameters: { lifeBlocks: 30 } }] }
    - { at: 3.5s, modules: [{ name: lockers, version: 2, parameters: { lifeBlocks: 10 } }] }
workload: { perSecond: 5 }
faults:
  - { type: kill, validator: 2, unsynced: kept, at: 3s, for: 3s }
phases: { faultsMs: 8s, settleMsMax: 1m }
expect: pass
