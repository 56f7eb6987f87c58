# Two honest builders with searchers, one of which dies permanently halfway: no view times out, blocks keep coming, and every payment
# matches its bid. Δ is long enough for the calm-run checker, which accepts no builder fault as an excuse.
# Covers: B7
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_calm
seed: 811
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 100 }
sealing: { perSecond: 6 }
builders:
  - { bundlesPerSecond: 6 }
  - { strategy: aggressive, bundlesPerSecond: 6 }
workload: { clients: 2, perSecond: 12, mix: { transfer: 6, linked: 1 } }
faults:
  - { type: kill, validator: 5, at: 3s }
expect: pass
