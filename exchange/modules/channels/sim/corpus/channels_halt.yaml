# The chain stands for three challenge periods while channels are closing.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: channels_halt
seed: 2021
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
modules:
  perSecond: 0
  genesis: [{ name: channels }]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 1, at: 3s, for: 4.5s }
  - { type: kill, validator: 2, at: 3s, for: 4.5s }
phases: { faultsMs: 14s }
expect: pass
