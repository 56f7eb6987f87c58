# Shares of unproven blocks leave and are lost, and validator 3 signs its commit votes wrongly. Then all honest validators crash, with
# neither shares nor certificates on their disks.
# Covers: SL3, SL4, SP14
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_unproven_restart
seed: 9802
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { resendMs: 400, proofDelayMs: 200 }
sealing: { perSecond: 30, openMs: 400, listIntervalMs: 100, mix: { valid: 4, failing: 1 } }
workload: { perSecond: 4 }
faults:
  - { type: drop, from: all, to: all, chance: 100%, kinds: [shares, seeds, proofs], at: 1.85s, for: 300ms }
  - { type: kill, validator: 0, at: 1.95s, for: 200ms }
  - { type: kill, validator: 1, unsynced: torn, at: 1.95s, for: 250ms }
  - { type: kill, validator: 2, unsynced: kept, at: 1.95s, for: 300ms }
byzantine:
  - { validator: 3, strategy: wrongCommits }
phases: { faultsMs: 3s }
expect: pass
