# Perpetuals go through a crash while a validator is killed: every scaled base unit is conserved, and no equity falls below zero.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: margin_crash
seed: 1010
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
topology: { type: uniform, delayMs: 35ms..45ms }
markets: { perSecond: 0 }
modules:
  perSecond: 0
  genesis: [{ name: venue }, { name: oracles }, { name: margin }]
  # The prices are made up, in the shape of 10 October 2025: a slide, a gap of 20 %, and a partial rebound. For recorded ones, run
  # sealstone testnet --workload margin:perps=2 --workload oracles:prices=FILE --kill-one --duration 40
  prices: [100, 100, 99, 96, 93, 90, 86, 86, 69, 69, 69, 69, 72, 75, 75]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 1, at: 6s, for: 5s }
phases: { faultsMs: 17s, settleMsMax: 1m }
expect: pass
