# Every node reads linearizably while validator 3 lies about its height. Validator 0 is cut off with it, then only validator 2 learns
# that blocks are final, and then validator 1 restarts.
# Covers: CL75
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: barriers
seed: 7501
validators: 4
topology: { type: uniform, delayMs: [1, 30] }
protocol: { barrierMs: 7, proofDelayMs: 100 }
workload: { clients: 2, perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: drop, from: [1, 2], to: 0, chance: 100%, at: 1.5s, for: 1s }
  - { type: drop, from: [2, 3], to: [0, 1], chance: 100%, kinds: [commit, certificate, response], at: 3s, for: 700ms }
  - { type: kill, validator: 1, at: 4.2s, for: 300ms }
byzantine:
  - { validator: 3, strategy: falseHeights }
phases: { faultsMs: 5s }
expect: pass
