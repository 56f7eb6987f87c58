# Transactions with short expiry. What validator 3 accepts while it is cut off expires in its mempool, and the submitter is notified. One
# that was accepted elsewhere is included at its last valid height.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: expired_in_pool
seed: 59
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { heartbeatMs: 100, resendMs: 100 }
workload: { clients: 3, perSecond: 30, mix: { transfer: 2, replay: 6 } }
faults:
  - { type: drop, from: 3, to: [0, 1, 2], chance: 100%, kinds: [transactions, proposal], at: 300ms, for: 2s }
phases: { faultsMs: 2.5s }
expect: pass
