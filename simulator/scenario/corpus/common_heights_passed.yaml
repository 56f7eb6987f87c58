# E26: commit votes are lost, so several blocks are finalized at once. The next header could name the last of them as executed, but must
# name the common height before it.
version: 1
name: common_heights_passed
seed: 2603
validators: 4
topology: { type: uniform, delayMs: [1, 3] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0, snapshotBlocks: 4, commonHeightsApart: 4, joiningLead: 24 }
workload: { perSecond: 40 }
faults:
  - {
      when: { on: time, atMs: 300 },
      action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 2, 3], kinds: [commit, certificate], loss: 0.5 },
      forMs: 3000,
    }
phases: { faultsMs: 3500 }
expect: pass
