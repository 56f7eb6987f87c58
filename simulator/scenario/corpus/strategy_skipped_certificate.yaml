# R8: the leader tries to revert a certified block. Commit votes come late, so the block is not yet final when it proposes, and is
# finalized anyway.
version: 1
name: strategy_skipped_certificate
seed: 701
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 100, proposeDelayMs: 0, resendMs: 100 }
workload: { perSecond: 30 }
faults:
  - {
      when: { on: time, atMs: 0 },
      action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 2, 3], kinds: [commit], extraDelayMs: [10, 40] },
      forMs: 3000,
    }
byzantine:
  - { validator: 3, strategy: skippedCertificate, chance: 0.5 }
phases: { faultsMs: 3000 }
expect: pass
