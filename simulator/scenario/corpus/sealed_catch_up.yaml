# One validator is down while many sealed blocks are finalized, and catches up by ranges with their openings. Another starts from its
# snapshot.
version: 1
name: sealed_catch_up
seed: 307
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 0, snapshotBlocks: 10 }
sealing: { perSecond: 40, mix: { valid: 4, failing: 3 } }
workload: { clients: 2, perSecond: 20 }
faults:
  - { when: { on: time, atMs: 800 }, action: { type: crash, validator: 3 }, forMs: 2500 }
  - { when: { on: time, atMs: 3600 }, action: { type: crash, validator: 0 }, forMs: 300 }
phases: { faultsMs: 5000 }
expect: pass
