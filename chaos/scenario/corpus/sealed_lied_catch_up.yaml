# A peer serves final blocks with wrong decryption results to a node that was down. Served decryption results are validated like those from
# an opener. The honest responses are lost for a while, so the Byzantine peer is asked in any case.
# Covers: SL5
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_lied_catch_up
seed: 1013
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 300, perSecond: 15 }
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 3, at: 800ms, for: 1s }
  - { type: drop, from: [1, 2], to: 3, chance: 100%, kinds: [response], at: 1.8s }
byzantine:
  - { validator: 0, strategy: otherOpenings }
phases: { faultsMs: 4s }
expect: pass
