# R4, R7: validator 1 gets no proposals and no transactions, so it learns of each block by its QC and requests it. A third of the requests
# go to the Byzantine validator, which responds with another block or another body.
version: 1
name: strategy_nearly_true_blocks
seed: 711
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0 }
workload: { perSecond: 30 }
faults:
  - {
      when: { on: time, atMs: 200 },
      action: { type: link, from: [0, 2, 3], to: [1], kinds: [proposal, transactions], loss: 1 },
      forMs: 1800,
    }
byzantine:
  - { validator: 3, strategy: nearlyTrueAnswers, chance: 0.8 }
phases: { faultsMs: 2000 }
expect: pass
