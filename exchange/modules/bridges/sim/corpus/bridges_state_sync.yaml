# Plans activate bridges on two running chains. Packets flow while validators restart, return by state sync, and are replaced.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: bridges_state_sync
seed: 1696
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
markets: { perSecond: 0 }
members: { seats: 4, changes: [{ type: rotate, validator: 1, to: 4, at: 6500ms }] }
modules: { perSecond: 0, upgrades: [{ at: 200ms, heightsAhead: 6, modules: [{ name: venue }, { name: bridges }] }] }
workload: { clients: 1, perSecond: 10 }
faults: [{ type: kill, validator: 2, at: 2500ms, for: 3s }]
expectStateSync: [2]
clusters:
  - protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
    markets: { perSecond: 0 }
    modules: { perSecond: 0, genesis: [{ name: venue }], upgrades: [{ at: 500ms, heightsAhead: 6, modules: [{ name: bridges }] }] }
    workload: { clients: 1, perSecond: 10 }
    faults:
      - { type: kill, validator: 0, at: 2500ms, for: 3s }
      - { type: kill, validator: 3, unsynced: torn, at: 7s, for: 300ms }
    expectStateSync: [0]
bridge: { perSecond: 16, bucket: 2, relayers: [{}, {}] }
phases: { faultsMs: 8s }
expect: pass
