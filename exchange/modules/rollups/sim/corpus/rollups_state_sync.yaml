# A plan activates rollups. False claims are refuted while one validator returns by state sync and one is replaced.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: rollups_state_sync
seed: 2101
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 200, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 6.5s }
modules:
  perSecond: 2
  upgrades:
    - at: 200ms
      heightsAhead: 8
      modules:
        - { name: programs }
        - { name: rollups }
workload: { clients: 1, perSecond: 2 }
faults:
  - { type: kill, validator: 2, at: 3s, for: 3s }
phases: { faultsMs: 9s }
expect: pass
expectStateSync: [2]
