# One dealer comes too late and another one cheats: too few deals are left, and a second round makes the key.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_second_round
seed: 322
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 250, perSecond: 30, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 10 }
faults:
  - { type: lateStart, validator: 3, for: 2s }
byzantine:
  - { validator: 1, strategy: keygenCheating }
phases: { faultsMs: 4s }
expect: pass
