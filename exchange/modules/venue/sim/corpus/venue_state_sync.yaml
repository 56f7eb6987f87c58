# A plan gives the venue keys and a guardian. They announce, approve and strike out while one validator returns by state sync
# and one is replaced. Every validator must agree with the venue's model on what runs, and when.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: venue_state_sync
seed: 6401
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
markets: { perSecond: 5 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 6s }
modules:
  perSecond: 2
  upgrades:
    - { at: 200ms, modules: [{ name: venue }] }
workload: { clients: 1, perSecond: 30 }
faults:
  - { type: kill, validator: 2, at: 1.5s, for: 4s }
phases: { faultsMs: 8s }
expect: pass
expectStateSync: [2]
