# A builder seals bundles that fail their check: leaders ignore them, and nobody would vote for them. Its other bundles share transactions
# with the unencrypted part, so it matters that a bundle executes whole and before the unencrypted part.
# Covers: B3, L21
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_broken_bundles
seed: 1011
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 200, perSecond: 2 }
builders:
  - { strategy: brokenBundles, chance: 0.5, bundlesPerSecond: 25 }
workload: { clients: 1, perSecond: 5, mix: { transfer: 1 } }
phases: { faultsMs: 1.5s }
expect: pass
