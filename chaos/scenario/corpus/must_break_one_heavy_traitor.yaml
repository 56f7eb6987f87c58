# One Byzantine validator with two fifths of the weight forms a quorum with either honest validator. It needs more than a third when the
# honest weight is split evenly, and it alone must be blamed.
# On real processes the attack fails now and then: both honest validators must be connected by view 2.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: must_break_one_heavy_traitor
seed: 32
weights: [3, 3, 4]
protocol: { deltaMsMin: 400 }
faults:
  - { type: partition, groups: [[0, 2], [1, 2]] }
byzantine:
  - { validator: 2, strategy: splitBrain }
phases: { faultsMs: 8s }
expect: break
