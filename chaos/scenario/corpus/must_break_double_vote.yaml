# Two of four lead with two blocks at once and vote for both, each towards one honest validator.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: must_break_double_vote
seed: 31
validators: 4
faults:
  - { type: partition, groups: [[0, 2, 3], [1, 2, 3]] }
byzantine:
  - { validator: 2, strategy: equivocatingLeader }
  - { validator: 2, strategy: doubleVote }
  - { validator: 3, strategy: equivocatingLeader }
  - { validator: 3, strategy: doubleVote }
phases: { faultsMs: 8s }
expect: break
