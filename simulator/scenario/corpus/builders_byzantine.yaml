# One builder seals bundles that decrypt to nothing, and the other keeps bidding beyond its bond. Failed bundles get their builder
# suspended (B8), no block uses a bid that its bond does not cover (B2), and neither costs a view.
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
phases: { faultsMs: 8000 }
expect: pass
