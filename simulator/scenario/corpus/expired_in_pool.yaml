# Transactions with short expiry. What validator 3 accepts while it is cut off expires in its mempool, and the submitter is notified. One
# that was accepted elsewhere is included at its last valid height.
version: 1
name: expired_in_pool
seed: 59
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { heartbeatMs: 100, resendMs: 100 }
workload: { clients: 3, perSecond: 30, mix: { transfer: 2, replay: 6 } }
faults:
  - {
      when: { on: time, atMs: 300 },
      action: { type: link, from: [3], to: [0, 1, 2], kinds: [transactions, proposal], loss: 1 },
      forMs: 2000,
    }
phases: { faultsMs: 2500 }
expect: pass
