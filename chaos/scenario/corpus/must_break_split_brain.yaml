# Two of four validators collude and keep two chains alive, one for each of the two honest validators, which cannot reach each other. Both
# finalize; the checkers must detect that and name at least a third of the weight.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: must_break_split_brain
seed: 30
validators: 4
faults:
  - { type: partition, groups: [[0, 2, 3], [1, 2, 3]] }
byzantine:
  - { validator: 2, strategy: splitBrain }
  - { validator: 3, strategy: splitBrain }
phases: { faultsMs: 8s }
expect: break
