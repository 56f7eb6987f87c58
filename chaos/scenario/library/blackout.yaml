# All links are down for a minute while clients keep submitting: afterwards the backlog clears within ten seconds.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: blackout
seed: 941
validators: 4
workload: { clients: 32, perSecond: 40, mix: { transfer: 1 } }
faults:
  - { type: partition, groups: [[0], [1], [2], [3]], at: 1s, for: 1m }
phases: { faultsMs: 61.5s, settleMsMax: 10s }
expect: pass
