# Commit votes are lost for more than 64 views while transactions keep coming. The unfinalized chain exceeds the execution lag allowed for
# blocks with transactions (R2), continues with empty blocks, and is then finalized all at once.
version: 1
name: unfinished_chain
seed: 53
validators: 4
topology: { type: uniform, delayMs: [1, 2] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, heartbeatMs: 10, proposeDelayMs: 0, resendMs: 100, syncMs: [0, 0.5] }
application: "null"
workload: { clients: 2, perSecond: 80 }
faults:
  - { when: { on: time, atMs: 300 }, action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 2, 3], kinds: [commit], loss: 1 }, forMs: 680 }
phases: { faultsMs: 1000 }
expect: pass
