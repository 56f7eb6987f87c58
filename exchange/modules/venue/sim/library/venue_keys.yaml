# The venue's keys and its guardian act while a validator is killed and one is replaced: all agree on what runs, and when.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: venue_keys
seed: 6401
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
markets: { perSecond: 5 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 10s }
modules:
  perSecond: 2
  genesis: [{ name: venue }]
workload: { clients: 1, perSecond: 10 }
faults:
  - { type: kill, validator: 2, at: 4s, for: 1s }
phases: { faultsMs: 15s, settleMsMax: 90s }
expect: pass
