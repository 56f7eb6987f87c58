# Validators 0 and 1 receive from everybody, 2 and 3 only from each other. A QC can form at 0 and 1, but a CC needs the commit vote of a
# validator that never sees that QC.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: must_stall_one_way
seed: 24
validators: 4
faults:
  - { type: cut, from: [0, 1], to: [2, 3] }
phases: { faultsMs: 6s }
expect: stall
