# The chain halts for 15 s, and the clock of the validator that leads first afterwards is ten minutes behind. Its block has the time from
# before the halt, and gets no honest vote.
# Covers: R14
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: halt_and_slow_leader
seed: 17
validators: 4
workload: { perSecond: 1 }
faults:
  - { type: clockSkew, validator: 2, by: -10m, at: 3s, for: 22s }
  - { type: partition, groups: [[0, 1], [2, 3]], at: 3s, for: 15s }
phases: { faultsMs: 25s }
expect: pass
