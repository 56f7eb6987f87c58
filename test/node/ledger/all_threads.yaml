# Sealed transactions and a builder, while a plan switches fast finality on, a validator joins, and another is killed.
version: 1
name: all_threads
seed: 6701
validators: 5
protocol: { deltaMsMin: 200, deltaMsMax: 4000 }
sealing: { keygenWindowMs: 2000, perSecond: 2, mix: { valid: 1 } }
builders: [{ strategy: plain }]
members:
  seats: 4
  parameters: { answerMs: 30000, absentMs: 2000 }
  changes: [{ type: join, validator: 4, at: 3s }]
modules:
  perSecond: 0
  upgrades: [{ at: 500ms, heightsAhead: 24, modules: [{ name: fastFinality }] }]
workload: { perSecond: 3, mix: { transfer: 1 } }
faults:
  - { type: kill, validator: 1, unsynced: kept, at: 12s, for: 1s }
phases: { faultsMs: 15s, settleMsMax: 180s }
expect: pass
