# Transactions reach a following node long after the blocks that order them, as when signature checks wait for a busy worker. The node
# waits for them.
version: 1
name: builders_late_transactions
seed: 842
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 100 }
sealing: { perSecond: 0 }
builders:
  - { bundlesPerSecond: 0 }
workload: { clients: 2, perSecond: 40, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: link, from: [0, 1, 2, 3], to: [4], kinds: [transactions], extraDelayMs: [60, 80] } }
phases: { faultsMs: 8000 }
expect: pass
