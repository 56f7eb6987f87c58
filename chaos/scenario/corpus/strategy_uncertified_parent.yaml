# Votes get lost, and with them views whose block everybody has seen. The Byzantine validator builds on such a block and shows a forged QC
# of it.
# Covers: R1
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_uncertified_parent
seed: 703
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { deltaMsMin: 20, deltaMsMax: 40, heartbeatMs: 100, proposeDelayMs: 0, resendMs: 500 }
faults:
  - { type: drop, from: all, to: all, chance: 60%, kinds: [vote], for: 4s }
byzantine:
  - { validator: 3, strategy: uncertifiedParent, chance: 0.7 }
phases: { faultsMs: 4s }
expect: pass
