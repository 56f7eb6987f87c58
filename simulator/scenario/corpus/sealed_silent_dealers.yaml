# f of seven dealers are offline during the DKG and start later. They still get their key shares.
version: 1
name: sealed_silent_dealers
seed: 303
validators: 7
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 300, perSecond: 40, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 10 }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: lateStart, validator: 2 }, forMs: 3000 }
  - { when: { on: time, atMs: 0 }, action: { type: lateStart, validator: 5 }, forMs: 2500 }
phases: { faultsMs: 4500 }
expect: pass
