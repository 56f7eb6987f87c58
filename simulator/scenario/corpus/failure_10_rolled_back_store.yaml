# Failure 10: an old copy of the store is restored. The counter reveals it, the validator refuses to start, and the others continue without
# it.
version: 1
name: failure_10_rolled_back_store
seed: 50
validators: 4
faults:
  - { when: { on: height, height: 6 }, action: { type: rollback, validator: 2, saves: 8 } }
phases: { faultsMs: 6000 }
expect: pass
