# One validator is down while blocks with many sealed transactions are finalized. Responses hold a block and only some of its openings, so
# it must request the rest.
version: 1
name: sealed_openings_in_parts
seed: 331
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 60, answerBytesMax: 600 }
sealing: { perSecond: 60, mix: { valid: 3, failing: 4 } }
workload: { clients: 1, perSecond: 5 }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: crash, validator: 3 }, forMs: 3000 }
phases: { faultsMs: 5000 }
expect: pass
