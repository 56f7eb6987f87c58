# Two against two: neither half has a quorum, so nothing may be finalized, however long the partition lasts.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: must_stall_halves
seed: 20
validators: 4
faults:
  - { type: partition, groups: [[0, 1], [2, 3]] }
phases: { faultsMs: 6s }
expect: stall
