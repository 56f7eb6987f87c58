# A plan brings offers and dividends to a chain that trades, and validators are killed: no swap is half done, nobody paid twice.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: settlement_crash
seed: 5153
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
markets: { perSecond: 10 }
modules:
  perSecond: 0
  upgrades: [{ at: 1s, heightsAhead: 8, modules: [{ name: settlement }] }]
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 1, at: 5s, for: 2s }
  - { type: kill, validator: 2, at: 11s, for: 2s }
phases: { faultsMs: 15s, settleMsMax: 1m }
expect: pass
