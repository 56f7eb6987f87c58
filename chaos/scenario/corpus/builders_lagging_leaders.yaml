# Transactions reach the validators later than the builder, so a leader lacks a part of the builder's last bid. It takes an earlier one.
# Covers: B11
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_lagging_leaders
seed: 844
topology: { type: uniform, delayMs: [5, 6] }
protocol: { deltaMsMin: 100, proposeDelayMs: 32 }
sealing: { perSecond: 0 }
builders:
  - { bundlesPerSecond: 24 }
workload: { clients: 2, perSecond: 150, mix: { transfer: 1 } }
faults:
  - { type: delay, from: [0, 1, 2, 3], to: [0, 1, 2, 3], by: 24ms..26ms, kinds: [transactions] }
phases: { faultsMs: 1800ms }
expect: pass
