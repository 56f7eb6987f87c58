# Commit votes are lost, so several blocks are finalized at once. The next header could name the last of them as executed, but must name the
# common height before it.
# Covers: E26
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: common_heights_passed
seed: 2603
validators: 4
topology: { type: uniform, delayMs: [1, 3] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0, snapshotBlocks: 4, commonHeightsApart: 4, joiningLead: 24 }
workload: { perSecond: 40 }
faults:
  - { type: drop, from: all, to: all, chance: 50%, kinds: [commit, certificate], at: 300ms, for: 3s }
phases: { faultsMs: 3.5s }
expect: pass
