# Failure 10: store and counter are old copies, so the start detects nothing. Nothing is finalized meanwhile, so incoming certificates
# carry votes of validator 1 that its records lack. It must stop signing before it equivocates.
version: 1
name: failure_10_own_vote_comes_back
seed: 60
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 20, deltaMsMax: 100, heartbeatMs: 100, resendMs: 100 }
workload: { perSecond: 10 }
faults:
  - { when: { on: time, atMs: 500 }, action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 2, 3], kinds: [commit], loss: 1 }, forMs: 2000 }
  - { when: { on: time, atMs: 600 }, action: { type: pause, validator: 3 }, forMs: 900 }
  - { when: { on: time, atMs: 1450 }, action: { type: rollback, validator: 1, saves: 15, hidesCounter: true } }
phases: { faultsMs: 3000 }
expect: pass
