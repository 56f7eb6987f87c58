# A validator is down, and with it every fourth opener. The all-to-all exchange of shares replaces it.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_opener_dead
seed: 305
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 20 }
sealing: { perSecond: 120, fewSealed: 0, openMs: 60, mix: { valid: 4, failing: 1 } }
workload: { clients: 3, perSecond: 5 }
faults:
  - { type: kill, validator: 1, at: 1s }
phases: { faultsMs: 4s }
expect: pass
