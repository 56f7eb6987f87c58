# Validator 1 leads view 5 without its parent block, which arrives after it has timed out but while it is still in that view. It must not
# propose then (R1).
version: 1
name: late_parent
seed: 55
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, heartbeatMs: 100, resendMs: 100 }
workload: { perSecond: 12 }
faults:
  - {
      when: { on: view, view: 4 },
      action: { type: link, from: [0, 2, 3], to: [1], kinds: [proposal, transactions, status, response], loss: 1 },
      forMs: 600,
    }
  - {
      when: { on: view, view: 5, validator: 1 },
      action: { type: link, from: [0, 2, 3], to: [1], kinds: [proposal, vote, commit, timeout, certificate, status], loss: 1 },
      forMs: 1500,
    }
phases: { faultsMs: 2500 }
expect: pass
