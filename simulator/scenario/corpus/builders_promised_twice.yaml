# Commit votes come late, so several blocks await execution, and a builder bids its whole bond for each. The bond covers only one of them
# (B2).
version: 1
name: builders_promised_twice
seed: 815
builders:
  - { strategy: overbidding, bond: 5000, buildMs: [0, 1] }
  - { strategy: overbidding, bond: 9000, buildMs: [0, 1] }
workload: { clients: 2, perSecond: 40, mix: { transfer: 1 } }
faults:
  - {
      when: { on: time, atMs: 300 },
      action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 2, 3], kinds: [commit], extraDelayMs: [100, 200] },
      forMs: 3500,
    }
phases: { faultsMs: 4000 }
expect: pass
