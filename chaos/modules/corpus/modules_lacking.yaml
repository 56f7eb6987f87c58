# One validator does not have the version that a plan activates. It stops before the plan's height, and the others go on.
# yaml-language-server: $schema=../../scenario/scenario.schema.json
version: 1
name: modules_lacking
seed: 2604
modules:
  perSecond: 10
  genesis: [{ name: lockers, version: 1 }]
  upgrades: [{ at: 300ms, modules: [{ name: lockers, version: 2 }] }]
  lacking: [{ validator: 3, name: lockers, version: 2 }]
workload: { clients: 1, perSecond: 2 }
phases: { faultsMs: 2s }
expect: pass
