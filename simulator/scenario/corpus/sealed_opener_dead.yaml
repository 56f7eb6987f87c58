# A validator is down, and with it every fourth opener. The all-to-all exchange of shares replaces it.
version: 1
name: sealed_opener_dead
seed: 305
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 20 }
sealing: { perSecond: 120, fewSealed: 0, openMs: 60, mix: { valid: 4, failing: 1 } }
workload: { clients: 3, perSecond: 5 }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: crash, validator: 1 } }
phases: { faultsMs: 4000 }
expect: pass
