# Two of four validators are cut off during the DKG, and validators restart in between. The DKG resumes from its on-chain state.
version: 1
name: sealed_key_late
seed: 311
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { snapshotBlocks: 3 }
sealing: { keygenWindowMs: 400, perSecond: 30, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 10 }
faults:
  - { when: { on: time, atMs: 60 }, action: { type: partition, groups: [[0, 1], [2, 3]] }, forMs: 1200 }
  - { when: { on: time, atMs: 1400 }, action: { type: crash, validator: 0, unsynced: lost }, forMs: 200 }
  - { when: { on: time, atMs: 1500 }, action: { type: crash, validator: 2, unsynced: lost }, forMs: 300 }
phases: { faultsMs: 4000 }
expect: pass
