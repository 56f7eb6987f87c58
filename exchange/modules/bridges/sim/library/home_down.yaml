# Prices fall while the source chain of pledged collateral is down: it is seized all the same, and its buyer redeems it afterwards.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: home_down
seed: 1604
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
markets: { perSecond: 0 }
modules: { perSecond: 0, genesis: [{ name: venue }, { name: bridges }] }
workload: { clients: 1, perSecond: 2 }
faults:
  - { type: kill, validator: 0, at: 12s, for: 9s }
  - { type: kill, validator: 1, at: 12s, for: 9s }
  - { type: kill, validator: 2, at: 12s, for: 9s }
  - { type: kill, validator: 3, at: 12s, for: 9s }
clusters:
  - protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
    markets: { perSecond: 0 }
    modules:
      perSecond: 0
      genesis: [{ name: venue }, { name: oracles }, { name: margin }, { name: lending }, { name: bridges }]
      prices: [100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 97, 94.5, 78, 78, 78, 78, 78, 78, 80]
    workload: { clients: 1, perSecond: 2 }
bridge: { perSecond: 10, mix: { transfer: 1, pledge: 3 } }
phases: { faultsMs: 22s }
expect: pass
