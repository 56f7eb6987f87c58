# One validator is down while many sealed blocks are finalized, and catches up by ranges with their decryption results. Another starts from
# its snapshot.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_catch_up
seed: 307
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 0, snapshotBlocks: 10 }
sealing: { perSecond: 40, mix: { valid: 4, failing: 3 } }
workload: { clients: 2, perSecond: 20 }
faults:
  - { type: kill, validator: 3, at: 800ms, for: 2.5s }
  - { type: kill, validator: 0, at: 3.6s, for: 300ms }
phases: { faultsMs: 5s }
expect: pass
