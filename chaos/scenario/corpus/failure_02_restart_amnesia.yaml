# What was signed is forgotten in a restart. Crashes lie exactly between record and send, before and after the write, for every kind of
# record; unsynced writes are lost or torn.
# Covers: failure 2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_02_restart_amnesia
seed: 42
validators: 4
workload: { perSecond: 8 }
faults:
  - { type: kill, validator: 0, when: { on: save, validator: 0, content: vote, edge: after, nth: 3 }, for: 50ms }
  - { type: kill, validator: 1, when: { on: save, validator: 1, content: proposal, edge: after, nth: 2 }, for: 30ms }
  - { type: kill, validator: 2, unsynced: torn, when: { on: save, validator: 2, content: commit, edge: after, nth: 4 }, for: 100ms }
  - { type: kill, validator: 3, when: { on: save, validator: 3, content: vote, edge: before, nth: 6 }, for: 20ms }
  - { type: kill, validator: 0, when: { on: save, validator: 0, content: timeout, edge: after }, for: 20ms }
  - { type: kill, validator: 1, unsynced: torn, when: { on: save, validator: 1, content: proposal, edge: before, nth: 4 }, for: 30ms }
  - { type: kill, validator: 2, when: { on: save, validator: 2, content: admission, edge: after, nth: 12 }, for: 60ms }
phases: { faultsMs: 7s }
expect: pass
