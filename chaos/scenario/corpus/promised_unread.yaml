# After a partition a leader proposes while the body of an earlier block, in which a sender spends its balance, is still in transit. So the
# new block takes only one transaction from each sender.
# Covers: M6
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: promised_unread
seed: 40964
weights: [561561, 325596, 617751, 445310, 929532, 435862, 836189, 351440]
topology: { type: regions, regions: [island, west, west, island, west, west, island, island], matrix: small, jitter: 0.2 }
protocol: { deltaMsMin: 163, deltaMsMax: 591, heartbeatMs: 731, proposeDelayMs: 0, resendMs: 381, snapshotBlocks: 4, syncMs: [2, 2] }
workload: { clients: 3, perSecond: 5, mix: { transfer: 2, linked: 4, pend: 3, invalid: 2, replay: 6, promised: 1, dear: 2 } }
faults:
  - { type: partition, groups: [[2, 3, 4, 7], [0, 1, 5, 6]], at: 246ms, for: 2.554s }
phases: { faultsMs: 2.8s, settleMsMax: 2m }
expect: pass
