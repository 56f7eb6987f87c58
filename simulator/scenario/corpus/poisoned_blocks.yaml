# Failure 7: validator 0 returns, and only the Byzantine validator announces a height and serves it the blocks, with fabricated signatures
# and certificates. Then validator 1 returns and requests one of those blocks from validator 0, which must neither pass on the forgeries
# nor be blamed.
version: 1
name: poisoned_blocks
seed: 1
validators: 7
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 40, proposeDelayMs: 20 }
workload: { perSecond: 20 }
faults:
  - { when: { on: time, atMs: 300 }, action: { type: crash, validator: 0 }, forMs: 1500 }
  - { when: { on: time, atMs: 1300 }, action: { type: crash, validator: 1 }, forMs: 600 }
  - { when: { on: time, atMs: 1700 }, action: { type: link, from: [1, 2, 3, 4, 5], to: [0], kinds: [status], loss: 1 }, forMs: 600 }
byzantine:
  - { validator: 6, strategy: poisonedBlocks }
phases: { faultsMs: 3000 }
expect: pass
