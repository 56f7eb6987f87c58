# Three of ten validators claim a huge height and serve nothing, while validator 0 returns with much to fetch. It must ask the others.
# Covers: R7
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: empty_claims
seed: 72
validators: 10
protocol: { deltaMsMin: 100, deltaMsMax: 200, heartbeatMs: 300, resendMs: 100 }
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 0, at: 500ms, for: 1.5s }
byzantine:
  - { validator: 7, strategy: emptyClaims }
  - { validator: 8, strategy: emptyClaims }
  - { validator: 9, strategy: emptyClaims }
phases: { faultsMs: 2.5s, coreHeights: 2 }
expect: pass
