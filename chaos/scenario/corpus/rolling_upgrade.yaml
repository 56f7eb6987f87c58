# The validators restart cleanly one after the other, as in an upgrade, and then all at once, which only costs time.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: rolling_upgrade
seed: 11
validators: 4
faults:
  - { type: restart, validator: 0, at: 500ms, for: 600ms }
  - { type: restart, validator: 1, at: 1.5s, for: 600ms }
  - { type: restart, validator: 2, at: 2.5s, for: 600ms }
  - { type: restart, validator: 3, at: 3.5s, for: 600ms }
  - { type: restart, validator: 0, at: 5s, for: 300ms }
  - { type: restart, validator: 1, at: 5s, for: 400ms }
  - { type: restart, validator: 2, at: 5s, for: 500ms }
  - { type: restart, validator: 3, at: 5s, for: 600ms }
phases: { faultsMs: 7s }
expect: pass
