# Every node reads linearizably while fast votes make blocks final, and validator 3 lies about its height. For a while the votes reach
# validators 0 and 1 late.
# Covers: CL75
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: barriers_fast
seed: 7502
validators: 4
finality: fast
topology: { type: uniform, delayMs: [1, 30] }
protocol: { barrierMs: 7 }
workload: { clients: 2, perSecond: 40, mix: { transfer: 1 } }
faults:
  - { type: delay, from: [2, 3], to: [0, 1], by: 120ms, kinds: [vote, certificate], at: 1s, for: 2s }
byzantine:
  - { validator: 3, strategy: falseHeights }
phases: { faultsMs: 4s }
expect: pass
