# An old copy of the store is restored. The counter reveals it, the validator refuses to start, and the others continue without it.
# Covers: failure 10
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_10_rolled_back_store
seed: 50
validators: 4
faults:
  - { type: rollback, validator: 2, saves: 8, when: { on: height, height: 6 } }
phases: { faultsMs: 6s }
expect: pass
