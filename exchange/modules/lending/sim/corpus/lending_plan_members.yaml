# A plan adds lending beside open perpetuals. Loans go through a crash while one validator returns by state sync and one is replaced.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: lending_plan_members
seed: 3938
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
topology: { type: uniform, delayMs: 35ms..45ms }
markets: { perSecond: 0 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 9s }
modules:
  perSecond: 0
  genesis: [{ name: venue }, { name: oracles }, { name: margin }]
  upgrades:
    - { at: 1500ms, heightsAhead: 8, modules: [{ name: lending }] }
  prices: [100, 100, 100, 100, 100, 100, 97, 94.5, 94, 78, 78, 78, 78, 80]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 2, at: 4s, for: 4s }
phases: { faultsMs: 15s }
expect: pass
expectStateSync: [2]
