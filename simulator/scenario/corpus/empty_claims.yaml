# Three of ten validators claim a huge height and serve nothing, while validator 0 returns with much to fetch. It must ask the others (R7).
version: 1
name: empty_claims
seed: 72
validators: 10
protocol: { deltaMsMin: 100, deltaMsMax: 200, heartbeatMs: 300, resendMs: 100 }
workload: { clients: 1, perSecond: 5 }
faults:
  - { when: { on: time, atMs: 500 }, action: { type: crash, validator: 0 }, forMs: 1500 }
byzantine:
  - { validator: 7, strategy: emptyClaims }
  - { validator: 8, strategy: emptyClaims }
  - { validator: 9, strategy: emptyClaims }
phases: { faultsMs: 2500, coreHeights: 2 }
expect: pass
