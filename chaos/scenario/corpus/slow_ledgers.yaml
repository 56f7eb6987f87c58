# Every ledger replies up to several views late, while a builder bids, the sealing key goes to new sets, and validators catch up.
# Covers: EL1 to EL5
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: slow_ledgers
seed: 6702
validators: 6
topology: { type: uniform, delayMs: [1, 5] }
protocol: { ledgerMs: [0, 60], snapshotBlocks: 16 }
sealing: { perSecond: 8, mix: { valid: 1 } }
builders: [{ strategy: plain }]
members:
  seats: 4
  parameters: { answerMs: 5s }
  changes:
    - { type: join, validator: 4, at: 1s }
    - { type: rotate, validator: 1, to: 5, at: 3s }
workload: { perSecond: 8 }
faults:
  - { type: kill, validator: 2, at: 2s, for: 1s }
phases: { faultsMs: 5s }
expect: pass
