# Two of four validators sign fast votes for one block towards each honest validator. Both blocks get an FC.
# Covers: FF11
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: must_break_fast_split_brain
seed: 35103
validators: 4
finality: fast
protocol: { deltaMsMin: 400 }
workload: { clients: 2, perSecond: 20 }
faults:
  - { type: partition, groups: [[0, 2, 3], [1, 2, 3]] }
byzantine:
  - { validator: 2, strategy: splitBrain }
  - { validator: 3, strategy: splitBrain }
phases: { faultsMs: 10s }
expect: break
