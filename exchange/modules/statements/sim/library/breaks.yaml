# Every class of break is planted, and the agent is killed during repairs: all are found, none invented, nothing is paid twice.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: breaks
seed: 1517
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
modules:
  perSecond: 0
  upgrades: [{ at: 1s, heightsAhead: 8, modules: [{ name: statements }] }]
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 1, at: 6s, for: 2s }
  - { type: kill, validator: 2, at: 11s, for: 2s }
phases: { faultsMs: 15s, settleMsMax: 2m }
expect: pass
