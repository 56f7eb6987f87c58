# R16: validator 2's store and counter are emptied while the chain advances. It starts at genesis, learns from its peers that it has signed
# before, and signs nothing.
version: 1
name: empty_store_hears_others
seed: 1602
validators: 4
protocol: { heartbeatMs: 100 }
workload: { perSecond: 10 }
faults:
  - { when: { on: time, atMs: 2000 }, action: { type: rollback, validator: 2, saves: 1000000, hidesCounter: true } }
phases: { faultsMs: 4000 }
expect: pass
