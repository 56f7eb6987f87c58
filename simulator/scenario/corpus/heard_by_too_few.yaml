# R16: validator 0 restarts with a link to validator 1 only. Two of four are no quorum, so it waits for a third before it signs.
version: 1
name: heard_by_too_few
seed: 1604
validators: 4
protocol: { heartbeatMs: 100 }
workload: { perSecond: 10 }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: crash, validator: 0 }, forMs: 200 }
  - { when: { on: time, atMs: 1000 }, action: { type: partition, groups: [[0, 1], [2, 3]] }, forMs: 2500 }
phases: { faultsMs: 4500 }
expect: pass
