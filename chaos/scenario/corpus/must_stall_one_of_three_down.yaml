# Three validators tolerate none: two of three are exactly two thirds.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: must_stall_one_of_three_down
seed: 23
validators: 3
faults:
  - { type: lateStart, validator: 2 }
phases: { faultsMs: 6s }
expect: stall
