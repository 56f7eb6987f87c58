# R1, R8: no honest proposal arrives until more than 16 views have failed. Then the Byzantine validator builds below the last certified
# block, which is final only at validator 2. The missing TC is not among the inline ones, so it must be requested, and it does not exist.
version: 1
name: strategy_skipped_certificate_far
seed: 702
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, heartbeatMs: 100, proposeDelayMs: 0, resendMs: 60 }
workload: { perSecond: 40 }
faults:
  - { when: { on: time, atMs: 500 }, action: { type: link, from: [0, 1, 2], to: [0, 1, 2, 3], kinds: [proposal], loss: 1 }, forMs: 4000 }
  - { when: { on: time, atMs: 350 }, action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 3], kinds: [commit], loss: 1 }, forMs: 4150 }
  - { when: { on: time, atMs: 350 }, action: { type: cut, from: [2], to: [0, 1, 3] }, forMs: 4150 }
byzantine:
  - { validator: 3, strategy: skippedCertificate }
phases: { faultsMs: 4500 }
expect: pass
