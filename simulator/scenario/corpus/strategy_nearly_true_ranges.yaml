# R7, failure 7: validator 0 gets blocks only by requesting headers and then blocks, and only the Byzantine validator announces a height.
# Its responses have exactly one defect. A peer that was caught is asked last, so validator 0 keeps restarting, which resets that.
version: 1
name: strategy_nearly_true_ranges
seed: 1607
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0 }
workload: { perSecond: 30 }
faults:
  - {
      when: { on: time, atMs: 200 },
      action: { type: link, from: [1, 2, 3], to: [0], kinds: [proposal, vote, commit, certificate, transactions], loss: 1 },
      forMs: 2300,
    }
  - { when: { on: time, atMs: 200 }, action: { type: link, from: [1, 2], to: [0], kinds: [status], loss: 1 }, forMs: 2300 }
  - { when: { on: time, atMs: 400 }, action: { type: crash, validator: 0 }, forMs: 20 }
  - { when: { on: time, atMs: 600 }, action: { type: crash, validator: 0 }, forMs: 20 }
  - { when: { on: time, atMs: 800 }, action: { type: crash, validator: 0 }, forMs: 20 }
  - { when: { on: time, atMs: 1000 }, action: { type: crash, validator: 0 }, forMs: 20 }
  - { when: { on: time, atMs: 1200 }, action: { type: crash, validator: 0 }, forMs: 20 }
  - { when: { on: time, atMs: 1400 }, action: { type: crash, validator: 0 }, forMs: 20 }
  - { when: { on: time, atMs: 1600 }, action: { type: crash, validator: 0 }, forMs: 20 }
  - { when: { on: time, atMs: 1800 }, action: { type: crash, validator: 0 }, forMs: 20 }
  - { when: { on: time, atMs: 2000 }, action: { type: crash, validator: 0 }, forMs: 20 }
  - { when: { on: time, atMs: 2200 }, action: { type: crash, validator: 0 }, forMs: 20 }
byzantine:
  - { validator: 3, strategy: nearlyTrueAnswers, chance: 0.5 }
phases: { faultsMs: 2500 }
expect: pass
