# The active node has a fast vote recorded that reaches nobody, and dies. The standby never got that proposal, and the view cannot end
# without its keep. It must fetch and store the block first. With this seed, another validator leads that view.
# Covers: RS10, RS19
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_unseen_block
seed: 5715
validators: 4
finality: fast
workload: { perSecond: 100 }
signers:
  validators: [0]
  expectTakeover: true
  faults:
    - { type: kill, validator: 0, at: 2.5s }
faults:
  - { type: stop, validator: 4, at: 0s, for: 200ms }
  - { type: kill, validator: 3, at: 500ms }
  - { type: drop, from: [0, 1, 2], to: [4], kinds: [proposal], chance: 1, at: 1.8s, for: 2.5s }
  - { type: drop, from: [0], to: [1, 2], kinds: [vote, keep, timeout, certificate], chance: 1, at: 2s }
  - { type: drop, from: [1, 2], to: [0], kinds: [vote, timeout], chance: 1, at: 2s }
phases: { faultsMs: 7.6s }
expect: pass
