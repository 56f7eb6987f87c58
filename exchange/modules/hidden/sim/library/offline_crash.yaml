# The price falls 30 %, slowly and then at once, while half of the private margin accounts are offline: no equity is negative.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: offline_crash
seed: 2336
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
topology: { type: uniform, delayMs: 35ms..45ms }
markets: { perSecond: 0 }
sealing: { perSecond: 1 }
modules:
  perSecond: 0
  genesis:
    - { name: venue }
    - { name: oracles }
    - { name: margin }
    # Only the margin pool, since one process makes all real proofs.
    - { name: hidden, parameters: { accountFee: "3", patienceMs: 5000, pools: "2:10" } }
  prices: [100, 100, 100, 100, 100, 98, 96, 94, 92, 92, 92, 70]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 1, at: 7s, for: 3s }
phases: { faultsMs: 24s, settleMsMax: 1m }
expect: pass
