# Failing leaders are suspended while commit votes come late and final heads differ. All must still agree on the leader (R2).
version: 1
name: heads_apart
seed: 12
validators: 7
topology: { type: uniform, delayMs: [2, 20] }
protocol: { deltaMsMin: 50, deltaMsMax: 200, heartbeatMs: 30 }
workload: { perSecond: 20 }
faults:
  - {
      when: { on: time, atMs: 300 },
      action: { type: link, from: [0, 1, 2, 3, 4, 5, 6], to: [1, 3], kinds: [commit, certificate], extraDelayMs: [100, 400] },
      forMs: 2500,
    }
byzantine:
  - { validator: 6, strategy: silentLeader, chance: 0.5 }
phases: { faultsMs: 3000 }
expect: pass
