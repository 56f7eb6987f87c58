# A validator returns after an outage, and hands its ledger many blocks at once. Those hold sealed lanes, bundles, an upgrade and a change
# of validators. It is killed again while it catches up.
# Covers: EL7
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: catch_up_behind_ledger_thread
seed: 9701
validators: 5
topology: { type: uniform, delayMs: [1, 5] }
protocol: { ledgerMs: [0, 10], snapshotBlocks: 32 }
sealing: { perSecond: 6, mix: { valid: 1 } }
builders: [{ strategy: plain }]
members:
  seats: 5
  parameters: { answerMs: 5s }
  changes:
    - { type: leave, validator: 4, at: 2s }
modules:
  perSecond: 0
  upgrades: [{ at: 1s, heightsAhead: 8, modules: [{ name: fastFinality }] }]
workload: { perSecond: 10 }
faults:
  - { type: kill, validator: 2, at: 500ms, for: 4s }
  - { type: kill, validator: 2, at: 4580ms, for: 100ms }
phases: { faultsMs: 5s }
expect: pass
