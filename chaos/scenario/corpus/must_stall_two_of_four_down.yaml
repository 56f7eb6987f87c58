# Two of four are down: the other two are exactly half, and a quorum is more than two thirds.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: must_stall_two_of_four_down
seed: 21
validators: 4
faults:
  - { type: lateStart, validator: 1 }
  - { type: lateStart, validator: 2 }
phases: { faultsMs: 6s }
expect: stall
