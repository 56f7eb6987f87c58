# A validator is down and the price jumps: each midpoint auction crosses at a fresh index in its collar, or is void.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: midpoint_jump
seed: 2339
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
    # Only the midpoint pool, with time for real proofs.
    - { name: hidden, parameters: { accountFee: "3", patienceMs: 60000, pools: "1:200:333:4000:1" } }
  prices: [100, 100, 100, 100, 100, 100, 100, 100, 90]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 1, at: 7s, for: 3s }
phases: { faultsMs: 28s, settleMsMax: 1m }
expect: pass
