# Honest messages with one field changed, including signers that do not exist.
# Covers: R10, R13
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_mutated_messages
seed: 710
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 100 }
byzantine:
  - { validator: 3, strategy: mutatedMessages, chance: 0.5 }
phases: { faultsMs: 2s }
expect: pass
