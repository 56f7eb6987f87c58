# A leader's store and counter are old copies that lack only its last proposal. Its peers report that proposal before the block is final,
# and the unrecorded signature stops it. Otherwise it would propose again in that view.
# Covers: failure 10, R16
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_10_own_proposal_comes_back
seed: 68
validators: 4
topology: { type: uniform, delayMs: [40, 60] }
protocol: { deltaMsMin: 200, heartbeatMs: 100 }
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: rollback, validator: 1, hidesCounter: true, when: { on: save, validator: 1, content: vote, edge: before, nth: 9 }, for: 80ms }
phases: { faultsMs: 2s }
expect: pass
