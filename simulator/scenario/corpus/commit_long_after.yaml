# Validator 3 gets bodies late, and no commit vote arrives anywhere. It sees later views certified and even timed out before it may sign
# its commit votes for earlier ones (R4: however late). Proposals are lost in between, so one view ends by TC.
version: 1
name: commit_long_after
seed: 56
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, resendMs: 100 }
workload: { clients: 3, perSecond: 30 }
faults:
  - { when: { on: time, atMs: 500 }, action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 2, 3], kinds: [commit], loss: 1 }, forMs: 1000 }
  - { when: { on: time, atMs: 500 }, action: { type: link, from: [0, 1, 2], to: [3], kinds: [transactions], loss: 1 }, forMs: 800 }
  - {
      when: { on: time, atMs: 500 },
      action: { type: link, from: [0, 1, 2], to: [3], kinds: [response], extraDelayMs: [250, 300] },
      forMs: 800,
    }
  - { when: { on: time, atMs: 900 }, action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 2, 3], kinds: [proposal], loss: 1 }, forMs: 150 }
phases: { faultsMs: 1800 }
expect: pass
