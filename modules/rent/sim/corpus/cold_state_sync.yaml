# A plan brings rent to a running chain. One validator misses the evictions and returns by state sync, and one is replaced.
# Every validator must agree with the model without eviction when each account is revived twice at once.
# yaml-language-server: $schema=../../../../chaos/scenario/scenario.schema.json
version: 1
name: cold_state_sync
seed: 3101
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 8s }
modules:
  perSecond: 4
  upgrades:
    - { at: 200ms, heightsAhead: 8, modules: [{ name: rent }] }
workload: { clients: 1, perSecond: 30 }
faults:
  - { type: kill, validator: 2, at: 2s, for: 5s }
phases: { faultsMs: 11s }
expect: pass
expectStateSync: [2]
