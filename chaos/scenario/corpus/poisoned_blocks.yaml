# Validator 0 returns, and only the Byzantine validator announces a height and serves it the blocks, with fabricated signatures and
# certificates. Then validator 1 returns and requests one of those blocks from validator 0, which must neither pass on the forgeries nor be
# blamed.
# Covers: failure 7
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: poisoned_blocks
seed: 1
validators: 7
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 40, proposeDelayMs: 20 }
workload: { perSecond: 20 }
faults:
  - { type: kill, validator: 0, at: 300ms, for: 1.5s }
  - { type: kill, validator: 1, at: 1.3s, for: 600ms }
  - { type: drop, from: [1, 2, 3, 4, 5], to: 0, chance: 100%, kinds: [status], at: 1.7s, for: 600ms }
byzantine:
  - { validator: 6, strategy: poisonedBlocks }
phases: { faultsMs: 3s }
expect: pass
