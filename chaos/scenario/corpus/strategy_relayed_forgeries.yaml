# Forged votes of others, and forged timeouts of the leader, arrive before the real ones.
# Covers: R11
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_relayed_forgeries
seed: 706
validators: 4
topology: { type: uniform, delayMs: [10, 12] }
protocol: { heartbeatMs: 100, syncMs: [0, 1] }
byzantine:
  - { validator: 3, strategy: relayedForgeries }
  - { validator: 3, strategy: silentLeader }
phases: { faultsMs: 2s }
expect: pass
