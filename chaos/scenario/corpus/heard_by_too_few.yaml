# Validator 0 restarts with a link to validator 1 only. Two of four are no quorum, so it waits for a third before it signs.
# Covers: R16
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: heard_by_too_few
seed: 1604
validators: 4
protocol: { heartbeatMs: 100 }
workload: { perSecond: 10 }
faults:
  - { type: kill, validator: 0, at: 1s, for: 200ms }
  - { type: partition, groups: [[0, 1], [2, 3]], at: 1s, for: 2.5s }
phases: { faultsMs: 4.5s }
expect: pass
