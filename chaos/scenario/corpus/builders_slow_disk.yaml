# Leaders hardly wait, and the builder's disk is slower than theirs. It bids before it has stored the parent, and builds nearly every block.
# Covers: T6
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_slow_disk
seed: 843
topology: { type: uniform, delayMs: [15, 16] }
protocol: { deltaMsMin: 100, proposeDelayMs: 6 }
sealing: { perSecond: 0 }
builders:
  - { bundlesPerSecond: 30 }
workload: { clients: 2, perSecond: 150, mix: { transfer: 1 } }
faults:
  - { type: slowDisk, validator: 4, by: 15ms..20ms }
phases: { faultsMs: 1800ms }
expect: pass
