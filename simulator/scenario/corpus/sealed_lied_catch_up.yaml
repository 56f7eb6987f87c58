# SL5: a peer serves final blocks with other openings than the chain's to one that was away. What comes with a block is judged like what comes from an opener.
# The answers of the honest ones are lost for a while, so the liar is asked whoever comes first.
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
