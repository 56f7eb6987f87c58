# Sealed and open orders on moving markets, beside dividends, while a validator restarts.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: shards_sealed
seed: 1802
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000, snapshotBlocks: 16 }
markets: { perSecond: 10 }
sealing: { perSecond: 1, keygenWindowMs: 500 }
modules:
  perSecond: 0
  upgrades:
    - { at: 200ms, modules: [{ name: shards }] }
    - { at: 3s, modules: [{ name: settlement }] }
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 2, at: 3s, for: 1s }
phases: { faultsMs: 5s }
expect: pass
