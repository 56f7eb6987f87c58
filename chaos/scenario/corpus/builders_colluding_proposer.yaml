# A proposer colludes with a builder: it copies other bundles into that builder's bids, changes the sealed lane for it, and adds bundles to
# blocks without bids. Labels, signatures and the lane's order leave it nothing but failed views of its own.
# Covers: B1, B3, B6, SL2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_colluding_proposer
seed: 804
sealing: { perSecond: 16 }
builders:
  - { strategy: twoFaced, bundlesPerSecond: 6 }
  - { strategy: plain, bundlesPerSecond: 8 }
  - { strategy: badGroups, bundlesPerSecond: 6 }
workload: { clients: 2, perSecond: 14, mix: { transfer: 6, linked: 1 } }
byzantine:
  - { validator: 2, strategy: bundleCopying, chance: 0.5 }
  - { validator: 2, strategy: colludingLane, chance: 0.8 }
  - { validator: 2, strategy: unbidBundle, chance: 0.3 }
  - { validator: 2, strategy: swappedTail, chance: 0.6 }
phases: { faultsMs: 8s }
expect: pass
