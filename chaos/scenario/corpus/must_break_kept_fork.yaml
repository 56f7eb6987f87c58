# Two of four validators complete the FC of one block and the KC of another. No two of their vote payloads are evidence. The checkers must
# name the leader for its two headers, and the other for keeping a block while that of its fast vote was not beaten.
# Covers: FF6
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: must_break_kept_fork
seed: 35104
validators: 4
finality: fast
protocol: { deltaMsMin: 400 }
workload: { clients: 2, perSecond: 20 }
faults:
  - { type: partition, groups: [[0, 2, 3], [1, 2, 3]] }
byzantine:
  - { validator: 2, strategy: keptFork }
  - { validator: 3, strategy: keptFork }
phases: { faultsMs: 10s }
expect: break
