# A plan activates hidden pools. They go on while one validator returns by state sync, and until a second replacement brings a fresh key.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: hidden_state_sync
seed: 23341
validators: 6
protocol: { deltaMsMin: 100, deltaMsMax: 2000, proofDelayMs: 50, commonHeightsApart: 8, joiningLead: 16, snapshotBlocks: 16 }
topology: { type: uniform, delayMs: 35ms..45ms }
markets: { perSecond: 0 }
sealing: { perSecond: 1 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 7s }
    - { type: rotate, validator: 0, to: 5, at: 10s }
modules:
  perSecond: 0
  genesis: [{ name: venue }, { name: oracles }, { name: margin }]
  upgrades:
    - { at: 200ms, heightsAhead: 8, modules: [{ name: hidden }] }
  prices: [100, 100, 100, 97, 94, 91, 88]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 2, at: 2s, for: 4500ms }
phases: { faultsMs: 14s }
expect: pass
expectStateSync: [2]
