# All links are down for a minute while clients keep submitting: afterwards the backlog clears within ten seconds.
version: 1
name: blackout
seed: 941
validators: 4
workload: { clients: 32, perSecond: 40, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: partition, groups: [[0], [1], [2], [3]] }, forMs: 60000 }
phases: { faultsMs: 61500, settleMsMax: 10000 }
expect: pass
