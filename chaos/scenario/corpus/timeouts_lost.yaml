# A leader proposes nothing, and the timeouts of its view are lost for a while. Nobody leaves the view unless they are repeated.
# Covers: R5
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: timeouts_lost
seed: 951
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 50, deltaMsMax: 200 }
workload: { perSecond: 20 }
faults:
  - { type: drop, from: all, to: all, chance: 100%, kinds: [timeout], at: 500ms, for: 1.5s }
byzantine:
  - { validator: 0, strategy: silentLeader }
phases: { faultsMs: 3s }
expect: pass
