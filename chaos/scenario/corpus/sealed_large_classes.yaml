# Bursts of the two largest size classes fill sealed lanes before and after a raise from revision 5 to 6, while one validator restarts and
# another uses state sync.
# Covers: GW20
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_large_classes
seed: 9266
revision: 5
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { heartbeatMs: 40, snapshotBlocks: 16, commonHeightsApart: 16, joiningLead: 24 }
sealing:
  perSecond: 4
  mix: { valid: 1 }
  largeBursts:
    - { at: 1s, count: 80 }
    - { at: 2.5s, count: 80 }
    - { at: 5s, count: 80 }
modules:
  perSecond: 0
  upgrades:
    - { at: 1.6s, heightsAhead: 16, modules: [{ name: revision, version: 6 }] }
workload: { clients: 4, perSecond: 8 }
faults:
  - { type: kill, validator: 3, at: 1.4s, for: 2.4s }
  - { type: kill, validator: 1, at: 5.05s, for: 300ms }
phases: { faultsMs: 6s }
expect: pass
expectStateSync: [3]
