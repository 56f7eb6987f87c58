# A store is wiped: the operator starts the validator again without its key. It follows as an observer and never signs.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: wiped_observer
seed: 10
validators: 4
protocol: { snapshotBlocks: 8, heartbeatMs: 200 }
workload: { perSecond: 10 }
faults:
  - { type: wipe, validator: 3, at: 3s }
phases: { faultsMs: 7s }
expect: pass
