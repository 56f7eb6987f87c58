# Validator 2's store and counter are emptied while the chain advances. It starts at genesis, learns from its peers that it has signed
# before, and signs nothing.
# Covers: R16
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: empty_store_hears_others
seed: 1602
validators: 4
protocol: { heartbeatMs: 100 }
workload: { perSecond: 10 }
faults:
  - { type: rollback, validator: 2, saves: 1000000, hidesCounter: true, at: 2s }
phases: { faultsMs: 4s }
expect: pass
