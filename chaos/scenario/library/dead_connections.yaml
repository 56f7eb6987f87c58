# Half-open and frozen connections are detected and replaced.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: dead_connections
seed: 931
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: freeze, from: 3, to: [0, 1, 2], at: 1s, for: 8s }
  - { type: halfOpen, from: 3, to: [0, 1, 2], at: 12s }
phases: { faultsMs: 13s, settleMsMax: 1m }
expect: pass
