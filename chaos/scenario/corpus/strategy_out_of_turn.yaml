# A validator that does not lead the view proposes an otherwise valid block.
# Covers: R2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_out_of_turn
seed: 704
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 100 }
byzantine:
  - { validator: 3, strategy: outOfTurn, chance: 0.5 }
phases: { faultsMs: 2s }
expect: pass
