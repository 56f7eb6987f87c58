# One builder seals bundles that decrypt to nothing, and the other keeps bidding beyond its bond. Failed bundles get their builder
# suspended, no block uses a bid that its bond does not cover, and neither costs a view.
# Covers: B8, B2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_byzantine
seed: 803
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 100 }
sealing: { perSecond: 4 }
builders:
  - { strategy: rubbishBundles, bundlesPerSecond: 8 }
  - { strategy: overbidding, bond: 3000, chance: 0.5 }
workload: { clients: 2, perSecond: 10, mix: { transfer: 6, linked: 1 } }
phases: { faultsMs: 8s }
expect: pass
