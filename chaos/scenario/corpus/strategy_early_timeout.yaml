# A validator times out at once in every view, and proposes nothing in its own. The others must not follow it, or nothing would be
# finalized.
# Covers: R5
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_early_timeout
seed: 705
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 100 }
byzantine:
  - { validator: 3, strategy: earlyTimeout }
  - { validator: 3, strategy: silentLeader }
phases: { faultsMs: 2s }
expect: pass
