# Bids come too late, name unencrypted parts that nobody holds or that they do not carry, or are for other blocks. Leaders build their own
# blocks at once, and the calm-run checker sees that no view fails.
# Covers: B9
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_useless_bids
seed: 814
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 100 }
builders:
  - { strategy: unheldTails }
  - { strategy: lateBids }
  - { strategy: wrongTails }
  - { strategy: foreignBids }
workload: { clients: 2, perSecond: 30, mix: { transfer: 6, linked: 1 } }
expect: pass
