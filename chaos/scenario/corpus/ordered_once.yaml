# A final transaction is never treated as new or invalid. Validator 3 learns of final blocks only by range sync and has a slow disk. While
# it is still writing their finality, clients and late gossip bring it their transactions again.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: ordered_once
seed: 58
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 20, deltaMsMax: 100, resendMs: 100 }
workload: { clients: 3, perSecond: 30, mix: { transfer: 1, duplicate: 4 } }
faults:
  - { type: drop, from: [0, 1, 2], to: 3, chance: 100%, kinds: [proposal, vote, commit, timeout, certificate], at: 100ms, for: 2s }
  - { type: delay, from: [0, 1, 2], to: 3, by: 300ms..1s, kinds: [transactions], at: 100ms, for: 2s }
  - { type: slowDisk, validator: 3, by: 250ms..300ms, at: 100ms, for: 2s }
phases: { faultsMs: 2.2s }
expect: pass
