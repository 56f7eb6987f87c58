# R5: votes and timeouts take three seconds for a while, so a QC comes long after its view's deadline. Δ grows by a step, and not to the length of the wait.
version: 1
name: late_quorum
seed: 4801
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { deltaMsMax: 10000, heartbeatMs: 100 }
workload: { clients: 1, perSecond: 5 }
faults:
  - when: { on: time, atMs: 1000 }
    action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 2, 3], extraDelayMs: [3000, 3000], kinds: [vote, timeout] }
    forMs: 3500
phases: { faultsMs: 5000 }
expect: pass
