# A commit vote after a timeout of the same view, once the record is pruned. Votes take about as long as the longest timeout, so QCs come
# after timeouts; views finalize all the same, and validators crash right after finality or a timeout went to disk.
# Covers: failure 1
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_01_commit_after_timeout
seed: 41
validators: 4
topology: { type: uniform, delayMs: [2, 10] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, resendMs: 60 }
workload: { perSecond: 10 }
faults:
  - { type: delay, from: all, to: all, by: 0ms..320ms, kinds: [vote], at: 300ms, for: 8s }
  - { type: kill, validator: 0, when: { on: save, validator: 0, content: finality, edge: after, nth: 4 }, for: 80ms }
  - { type: kill, validator: 1, when: { on: save, validator: 1, content: timeout, edge: after, nth: 3 }, for: 80ms }
  - { type: kill, validator: 0, when: { on: save, validator: 0, content: timeout, edge: after, nth: 2 }, for: 80ms }
  - { type: kill, validator: 1, unsynced: torn, when: { on: save, validator: 1, content: finality, edge: before, nth: 10 }, for: 80ms }
phases: { faultsMs: 9s }
expect: pass
