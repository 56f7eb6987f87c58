# One dealer copies the ephemeral point of another, and one complains without reason: neither gains anything.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_copied_ephemeral
seed: 354
validators: 7
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 300, perSecond: 10, mix: { valid: 4, failing: 1 } }
workload: { clients: 1, perSecond: 5 }
byzantine:
  - { validator: 0, strategy: keygenCheating }
  - { validator: 3, strategy: keygenCheating }
phases: { faultsMs: 2s, settleMsMax: 10s }
expect: pass
