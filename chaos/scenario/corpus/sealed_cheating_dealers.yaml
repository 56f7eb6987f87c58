# f of seven dealers cheat. A proven complaint excludes them, and the others generate the key.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_cheating_dealers
seed: 344
validators: 7
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 300, perSecond: 10, mix: { valid: 4, failing: 1 } }
workload: { clients: 1, perSecond: 5 }
byzantine:
  - { validator: 0, strategy: keygenCheating }
  - { validator: 3, strategy: keygenCheating }
phases: { faultsMs: 2s, settleMsMax: 10s }
expect: pass
