# Failure 10 at a leader: its store and counter are old copies that lack only its last proposal. Its peers report that proposal before the
# block is final (R16), and the unrecorded signature stops it. Otherwise it would propose again in that view.
version: 1
name: failure_10_own_proposal_comes_back
seed: 68
validators: 4
topology: { type: uniform, delayMs: [40, 60] }
protocol: { deltaMsMin: 200, heartbeatMs: 100 }
workload: { clients: 1, perSecond: 5 }
faults:
  - {
      when: { on: save, validator: 1, content: vote, edge: before, nth: 9 },
      action: { type: rollback, validator: 1, saves: 1, hidesCounter: true },
      forMs: 80,
    }
phases: { faultsMs: 2000 }
expect: pass
