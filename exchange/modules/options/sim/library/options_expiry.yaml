# Options expire and a vault ends its round while one validator restarts, one is replaced and one loses its store.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: options_expiry
seed: 3002
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 1000, commonHeightsApart: 32, joiningLead: 64 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 6s }
markets: { perSecond: 0 }
modules:
  perSecond: 0
  prices: [100, 100, 101, 100]
  genesis: [{ name: venue }, { name: oracles }, { name: margin }, { name: options }]
# An expiry comes every 8 s, and its settlement window lasts 3 s, so each fault covers a part of one.
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 0, at: 7s, for: 3s }
  - { type: wipe, validator: 2, at: 15s, for: 1s }
phases: { faultsMs: 24s, settleMsMax: 1m }
expect: pass
expectStateSync: [2]
