# A plan activates congestion fees during a flood. While prices rise and fall, a builder builds blocks, one validator returns by
# state sync and one is replaced. Every fee and price must be the model's.
# Covers: FE2, FE3, FE4, FE15
# yaml-language-server: $schema=../../../../chaos/scenario/scenario.schema.json
version: 1
name: fees_state_sync
seed: 3102
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
sealing: { keygenWindowMs: 200, perSecond: 2 }
builders:
  - { bundlesPerSecond: 4 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 6s }
modules:
  perSecond: 0
  upgrades:
    - { at: 200ms, heightsAhead: 8, modules: [{ name: fees }] }
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 2, at: 1.5s, for: 4s }
phases: { faultsMs: 9s }
expect: pass
expectStateSync: [2]
