# A Byzantine validator forgets what it signed. Others keep evidence of it, and nobody follows it.
# Covers: failure 10
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_10_amnesia
seed: 51
validators: 4
protocol: { deltaMsMin: 20, deltaMsMax: 300, resendMs: 100 }
faults:
  - { type: kill, validator: 1, when: { on: leader, validator: 1, nth: 2 }, for: 100ms }
  - { type: kill, validator: 1, when: { on: save, validator: 1, content: vote, edge: after, nth: 8 }, for: 30ms }
  - { type: drop, from: all, to: all, chance: 40%, kinds: [vote], at: 3s, for: 2s }
byzantine:
  - { validator: 1, strategy: amnesia }
phases: { faultsMs: 7s }
expect: pass
