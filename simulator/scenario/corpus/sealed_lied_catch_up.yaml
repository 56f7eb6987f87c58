# SL5: a peer serves final blocks with wrong openings to a node that was down. Served openings are validated like those from an opener. The
# honest responses are lost for a while, so the Byzantine peer is asked in any case.
version: 1
name: sealed_lied_catch_up
seed: 1013
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 300, perSecond: 15 }
workload: { clients: 1, perSecond: 5 }
faults:
  - { when: { on: time, atMs: 800 }, action: { type: crash, validator: 3 }, forMs: 1000 }
  - { when: { on: time, atMs: 1800 }, action: { type: link, from: [1, 2], to: [3], loss: 1, kinds: [response] } }
byzantine:
  - { validator: 0, strategy: otherOpenings }
phases: { faultsMs: 4000 }
expect: pass
