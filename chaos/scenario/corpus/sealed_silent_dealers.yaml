# f of seven dealers are offline during the DKG and start later. They still get their key shares.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_silent_dealers
seed: 303
validators: 7
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 300, perSecond: 40, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 10 }
faults:
  - { type: lateStart, validator: 2, for: 3s }
  - { type: lateStart, validator: 5, for: 2.5s }
phases: { faultsMs: 4.5s }
expect: pass
