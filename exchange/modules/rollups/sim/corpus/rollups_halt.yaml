# Beside rent, all validators stand for three periods in the middle of disputes, and no honest party loses one.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: rollups_halt
seed: 2102
protocol: { deltaMsMin: 100, deltaMsMax: 200 }
modules:
  perSecond: 2
  genesis:
    - { name: rent }
    - { name: programs }
    - { name: rollups }
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 0, at: 2s, for: 11s }
  - { type: kill, validator: 1, at: 2s, for: 11s }
  - { type: kill, validator: 2, at: 2s, for: 11s }
  - { type: kill, validator: 3, at: 2s, for: 11s }
phases: { faultsMs: 19s }
expect: pass
