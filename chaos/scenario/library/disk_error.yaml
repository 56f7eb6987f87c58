# Syncs and reads fail with EIO: a validator exits and says why, restarts with or without a reboot, and signs nothing twice.
# Covers: V10, V14, R9
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: disk_error
seed: 951
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  # The restart still reads what this sync has lost, and the start after the kill does not.
  - { type: diskError, validator: 1, once: true, at: 1s, for: 2s }
  - { type: kill, validator: 1, at: 4s, for: 1s }
  # A running node has recent blocks in memory, but a start must read.
  - { type: diskError, validator: 1, operation: read, at: 4500ms, for: 2s }
  - { type: diskError, validator: 2, once: true, reboot: true, at: 8s, for: 2s }
phases: { faultsMs: 11s, settleMsMax: 30s }
expect: pass
