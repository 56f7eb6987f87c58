# Shares are lost on every link until final blocks wait unopened; then all validators crash and come back with what is on their disks.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_all_restart
seed: 306
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { snapshotBlocks: 5 }
sealing: { perSecond: 30, openMs: 400, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 10 }
faults:
  - { type: drop, from: all, to: all, chance: 100%, kinds: [shares, seeds, proofs], at: 1.5s, for: 1s }
  - { type: kill, validator: 0, at: 1.95s, for: 200ms }
  - { type: kill, validator: 1, unsynced: torn, at: 1.95s, for: 250ms }
  - { type: kill, validator: 2, unsynced: kept, at: 1.95s, for: 300ms }
  - { type: kill, validator: 3, at: 1.95s, for: 350ms }
phases: { faultsMs: 4s }
expect: pass
