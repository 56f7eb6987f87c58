# Wrong shares, wrong seeds, false failure claims and undecryptable ciphertexts among seven validators. Disputes settle each case.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_disputes
seed: 309
validators: 7
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 10 }
sealing: { perSecond: 60, fewSealed: 2, openMs: 100, mix: { valid: 4, failing: 4 } }
workload: { clients: 3, perSecond: 5 }
byzantine:
  - { validator: 2, strategy: corruptedShares }
  - { validator: 4, strategy: falseFailures, chance: 0.5 }
  - { validator: 4, strategy: wrongSeeds, chance: 0.5 }
phases: { faultsMs: 3.5s }
expect: pass
