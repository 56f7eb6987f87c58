# A plan activates rollups. False claims are refuted while one validator returns by state sync and one is replaced.
# yaml-language-server: $schema=../../../../simulator/scenario/scenario.schema.json
version: 1
name: rollups_state_sync
seed: 2101
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 200, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 5s }
modules:
  perSecond: 2
  upgrades:
    - at: 200ms
      modules:
        - { name: programs, parameters: { deposit: "0", byteDeposit: "0", cellDeposit: "0", isOpen: true, deployers: "" } }
        - { name: rollups }
workload: { clients: 1, perSecond: 2 }
faults:
  - { type: kill, validator: 2, at: 2.5s, for: 2s }
phases: { faultsMs: 9s }
expect: pass
