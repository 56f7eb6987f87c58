# One validator is down while blocks with many sealed transactions are finalized. Responses hold a block and only some of its decryption
# results, so it must request the rest.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_openings_in_parts
seed: 331
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 60, answerBytesMax: 600 }
sealing: { perSecond: 60, mix: { valid: 3, failing: 4 } }
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 3, at: 1s, for: 3s }
phases: { faultsMs: 5s }
expect: pass
