# Transactions reach a following node long after the blocks that order them, as when signature checks wait for a busy worker. The node
# waits for them.
# yaml-language-server: $schema=../scenario.schema.json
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
  - { type: delay, from: all, to: 4, by: 60ms..80ms, kinds: [transactions] }
phases: { faultsMs: 8s }
expect: pass
