# A final transaction is never treated as new or invalid. Validator 3 learns of final blocks only by range sync and has a slow disk. While
# it is still writing their finality, clients and late gossip bring it their transactions again.
version: 1
name: ordered_once
seed: 58
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 20, deltaMsMax: 100, resendMs: 100 }
workload: { clients: 3, perSecond: 30, mix: { transfer: 1, duplicate: 4 } }
faults:
  - {
      when: { on: time, atMs: 100 },
      action: { type: link, from: [0, 1, 2], to: [3], kinds: [proposal, vote, commit, timeout, certificate], loss: 1 },
      forMs: 2000,
    }
  - {
      when: { on: time, atMs: 100 },
      action: { type: link, from: [0, 1, 2], to: [3], kinds: [transactions], extraDelayMs: [300, 1000] },
      forMs: 2000,
    }
  - { when: { on: time, atMs: 100 }, action: { type: slowDisk, validator: 3, syncMs: [250, 300] }, forMs: 2000 }
phases: { faultsMs: 2200 }
expect: pass
