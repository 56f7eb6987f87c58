# Failing leaders are suspended while commit votes come late and final heads differ. All must still agree on the leader.
# Covers: R2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: heads_apart
seed: 12
validators: 7
topology: { type: uniform, delayMs: [2, 20] }
protocol: { deltaMsMin: 50, deltaMsMax: 200, heartbeatMs: 30 }
workload: { perSecond: 20 }
faults:
  - { type: delay, from: all, to: [1, 3], by: 100ms..400ms, kinds: [commit, certificate], at: 300ms, for: 2.5s }
byzantine:
  - { validator: 6, strategy: silentLeader, chance: 0.5 }
phases: { faultsMs: 3s }
expect: pass
