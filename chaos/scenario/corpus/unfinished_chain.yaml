# Commit votes are lost for more than 64 views while transactions keep coming. The unfinalized chain exceeds the execution lag allowed for
# blocks with transactions, continues with empty blocks, and is then finalized all at once.
# Covers: R2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: unfinished_chain
seed: 53
validators: 4
topology: { type: uniform, delayMs: [1, 2] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, heartbeatMs: 10, proposeDelayMs: 0, resendMs: 100, syncMs: [0, 0.5] }
application: "null"
workload: { clients: 2, perSecond: 80 }
faults:
  - { type: drop, from: all, to: all, chance: 100%, kinds: [commit], at: 300ms, for: 680ms }
phases: { faultsMs: 1s }
expect: pass
