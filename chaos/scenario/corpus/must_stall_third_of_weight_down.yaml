# One of four validators is down, but it has a third of the weight. The rest have exactly two thirds, and a quorum is strictly more. A
# quorum counted by heads, or with "at least", would make progress here.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: must_stall_third_of_weight_down
seed: 22
weights: [4, 3, 3, 2]
faults:
  - { type: lateStart, validator: 0 }
phases: { faultsMs: 6s }
expect: stall
