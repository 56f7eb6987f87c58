# A validator gets its transactions late and is killed four times. Its store then holds an FC above its last final block and its records.
# Covers: FF10
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: fast_restart_behind
seed: 35111
finality: fast
workload: { clients: 2, perSecond: 100, mix: { transfer: 1 } }
faults:
  - { type: drop, from: all, to: 0, chance: 100%, kinds: [status] }
  - { type: delay, from: all, to: 0, by: 0ms..100ms, kinds: [proposal] }
  - { type: delay, from: all, to: 0, by: 100ms..200ms, kinds: [transactions, response] }
  - { type: kill, validator: 0, at: 800ms, for: 10ms }
  - { type: kill, validator: 0, at: 1600ms, for: 10ms }
  - { type: kill, validator: 0, at: 2400ms, for: 10ms }
  - { type: kill, validator: 0, at: 3200ms, for: 10ms }
phases: { faultsMs: 4s }
expect: pass
