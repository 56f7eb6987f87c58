# Shares leave on commit votes that are not checked yet. Validator 3 sends commit votes in the names of others over its own link. Such a
# forged quorum would release the shares of a block that can still be lost.
# Covers: SL3, SP14, N5
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_forged_commits
seed: 9801
validators: 4
topology: { type: uniform, delayMs: [2, 12] }
protocol: { resendMs: 200, proofDelayMs: 100 }
sealing: { perSecond: 30, listIntervalMs: 100, mix: { valid: 4, failing: 1 } }
workload: { perSecond: 4 }
byzantine:
  - { validator: 3, strategy: relayedForgeries }
phases: { faultsMs: 3s }
expect: pass
