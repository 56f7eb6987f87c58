# Two of four validators collude and break agreement: no protocol tolerates that, but their signatures prove it.
version: 1
name: too_many_traitors
seed: 919
validators: 4
protocol: { deltaMsMin: 1000, deltaMsMax: 2000 }
workload: { perSecond: 10, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: partition, groups: [[0, 1, 2], [1, 2, 3]] } }
byzantine:
  - { validator: 1, strategy: splitBrain }
  - { validator: 2, strategy: splitBrain }
phases: { faultsMs: 20000, settleMsMax: 30000 }
expect: break
