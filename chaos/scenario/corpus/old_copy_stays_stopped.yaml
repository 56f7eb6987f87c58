# Validator 1's store and counter are old copies. Its peers hold what it has signed since, so it stops before its first signature. It stays
# stopped across a restart at which they have nothing left to show, since the chain is final beyond all of it.
# Covers: R17
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: old_copy_stays_stopped
seed: 1601
validators: 4
protocol: { heartbeatMs: 100 }
workload: { perSecond: 10 }
faults:
  - { type: rollback, validator: 1, saves: 12, hidesCounter: true, at: 1.5s }
  - { type: kill, validator: 1, at: 4s, for: 200ms }
phases: { faultsMs: 6s }
expect: pass
