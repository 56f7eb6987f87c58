# Collateral crashes while a validator is killed: it is sold or seized, hedges go bankrupt, and debts stay within the pool.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: lending_crash
seed: 3839
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
topology: { type: uniform, delayMs: 35ms..45ms }
markets: { perSecond: 0 }
modules:
  perSecond: 0
  genesis: [{ name: venue }, { name: oracles }, { name: margin }, { name: lending }]
  hedgers: 2
  prices: [100, 100, 100, 100, 100, 97, 94.5, 94, 94, 75, 75, 75, 75, 80]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 1, at: 6s, for: 5s }
phases: { faultsMs: 16s, settleMsMax: 1m }
expect: pass
