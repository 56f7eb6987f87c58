# SL5: a returning node is served blocks that nobody has decrypted yet, decrypts them with everybody's shares, and executes them in order.
version: 1
name: sealed_served_unopened
seed: 13
validators: 4
topology: { type: uniform, delayMs: [40, 120] }
protocol: { deltaMsMin: 200, deltaMsMax: 600, heartbeatMs: 300 }
sealing: { keygenWindowMs: 500, openMs: 900, perSecond: 20 }
workload: { clients: 1, perSecond: 7 }
faults:
  - { when: { on: time, atMs: 3000 }, action: { type: crash, validator: 1 }, forMs: 2000 }
  - { when: { on: time, atMs: 7000 }, action: { type: crash, validator: 2 }, forMs: 2000 }
  - {
      when: { on: time, atMs: 4500 },
      action: { type: link, from: [0, 2, 3], to: [0, 2, 3], kinds: [shares, seeds], extraDelayMs: [300, 900] },
      forMs: 6000,
    }
phases: { faultsMs: 11000 }
expect: pass
