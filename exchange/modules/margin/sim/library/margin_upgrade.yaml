# One plan brings markets 2, venue, oracles and margin to a chain that trades, and a validator that is down executes it late.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: margin_upgrade
seed: 2902
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
topology: { type: uniform, delayMs: 35ms..45ms }
markets: { perSecond: 5, version: 1 }
modules:
  perSecond: 2
  upgrades: [{ at: 1s, heightsAhead: 8, modules: [{ name: venue }, { name: oracles }, { name: margin }] }]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 2, at: 1.2s, for: 3s }
phases: { faultsMs: 16s, settleMsMax: 1m }
expect: pass
