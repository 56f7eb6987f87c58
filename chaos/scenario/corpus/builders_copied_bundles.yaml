# A proposer copies a received bundle into a colluding builder's bid, and replays bids for other blocks. A bundle decrypts only under its
# own bid's label, and a bid is valid for one block.
# It is honest in most turns, since it can replay only the bids of the turn before, and a failed view costs it the next turns.
# Covers: B1, B3
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_copied_bundles
seed: 7009
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 200, perSecond: 2 }
builders:
  - { bundlesPerSecond: 10 }
  - { strategy: twoFaced, chance: 0.1, bundlesPerSecond: 0 }
workload: { clients: 1, perSecond: 1, mix: { transfer: 1 } }
byzantine:
  - { validator: 2, strategy: bundleCopying, chance: 0.4 }
phases: { faultsMs: 6s }
expect: pass
