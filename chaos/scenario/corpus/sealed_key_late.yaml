# Two of four validators are cut off during the DKG, and validators restart in between. The DKG resumes from its on-chain state.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_key_late
seed: 311
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { snapshotBlocks: 3 }
sealing: { keygenWindowMs: 400, perSecond: 30, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 10 }
faults:
  - { type: partition, groups: [[0, 1], [2, 3]], at: 60ms, for: 1.2s }
  - { type: kill, validator: 0, at: 1.4s, for: 200ms }
  - { type: kill, validator: 2, at: 1.5s, for: 300ms }
phases: { faultsMs: 4s }
expect: pass
