# One validator: its own votes are the quorum, every certificate has one signer, and it may crash like any other.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: calm_alone
seed: 1019
validators: 1
faults:
  - { type: kill, validator: 0, at: 1.5s, for: 200ms }
  - { type: kill, validator: 0, when: { on: save, validator: 0, content: vote, edge: after, nth: 5 }, for: 200ms }
expect: pass
