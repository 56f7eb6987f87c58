# A peer lies about final blocks to a node whose disk was wiped and to one whose disk lost its last writes. Shrunk from seed 539 with
# range-certificate-not-verified.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: lied_range
seed: 539
weights: [2, 8, 1, 4, 8, 2, 32]
topology: { type: uniform, delayMs: [13, 33] }
protocol:
  {
    deltaMsMin: 132,
    deltaMsMax: 556,
    heartbeatMs: 573,
    proposeDelayMs: 0,
    resendMs: 262,
    blockTransactionsMax: 4,
    poolTransactionsMax: 9,
    snapshotBlocks: 5,
    syncMs: [0, 6],
  }
workload: { clients: 3, perSecond: 60, mix: { transfer: 4, pend: 5, duplicate: 2 } }
faults:
  - { type: wipe, validator: 1, when: { on: height, height: 3 } }
  - { type: truncate, validator: 5, when: { on: height, height: 4 } }
byzantine:
  - { validator: 2, strategy: syncLies }
phases: { faultsMs: 1s, coreHeights: 3, settleMsMax: 2m }
expect: pass
