# Validator 6 returns while decryption results are delayed, and gets headers before their blocks. Validator 5 does not learn what is ordered
# and keeps listing it. A node that validated a lane without its ancestors would blame an honest leader.
# Covers: SL2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_headers_first
seed: 321
validators: 7
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 40, deltaMsMax: 80, proposeDelayMs: 20 }
sealing: { perSecond: 60, mix: { valid: 1 } }
workload: { clients: 1, perSecond: 10 }
faults:
  - { type: drop, from: all, to: all, chance: 100%, kinds: [shares, seeds, openingRequest, proofRequest, proofs], at: 1s, for: 900ms }
  - { type: drop, from: [0, 1, 2, 3, 4], to: 5, chance: 100%, kinds: [proposal, response], at: 1s, for: 900ms }
  - { type: partition, groups: [[0, 1, 2, 3, 4, 5], [6]], at: 1s, for: 500ms }
  - { type: delay, from: [0, 1, 2, 3, 4, 5], to: 6, by: 90ms..100ms, kinds: [response], at: 1s, for: 800ms }
phases: { faultsMs: 2s }
expect: pass
