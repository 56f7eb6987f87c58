# R2: a leader names a true root that is older than the one its parent names, early in the run.
version: 1
name: execution_below_parent
seed: 7403
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, heartbeatMs: 20, proposeDelayMs: 0 }
workload: { perSecond: 40 }
faults:
  - {
      when: { on: time, atMs: 500 },
      action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 2, 3], kinds: [commit], extraDelayMs: [5, 40] },
      forMs: 2500,
    }
byzantine:
  - { validator: 3, strategy: wrongStateRoot, chance: 0.5 }
phases: { faultsMs: 3000 }
expect: pass
