# All four vote in a view and all time out. The votes reach only 0 and 1, the timeouts only 2 and 3, so two leave by QC and two by TC, and
# each pair sees the other's certificate only later. Both pairs must follow any later leader.
# Covers: failure 4, R6, R8
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_04_two_against_two
seed: 52
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, resendMs: 100 }
workload: { perSecond: 8 }
faults:
  - { type: delay, from: all, to: [0, 1], by: 260ms..280ms, kinds: [vote], at: 600ms, for: 1s }
  - { type: drop, from: all, to: [0, 1], chance: 100%, kinds: [timeout], at: 600ms, for: 1s }
  - { type: drop, from: [2, 3], to: [0, 1], chance: 100%, kinds: [certificate], at: 600ms, for: 1s }
  - { type: drop, from: all, to: [2, 3], chance: 100%, kinds: [vote], at: 600ms, for: 1s }
  - { type: drop, from: [0, 1], to: [2, 3], chance: 100%, kinds: [certificate], at: 600ms, for: 1s }
phases: { faultsMs: 4s }
expect: pass
