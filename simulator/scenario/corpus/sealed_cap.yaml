# Decryption is blocked for long. Ordering continues, without sealed lanes once 16 blocks wait, until decryption catches up.
version: 1
name: sealed_cap
seed: 308
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 0, heartbeatMs: 100 }
sealing: { perSecond: 50, openMs: 200, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 40 }
faults:
  - {
      when: { on: time, atMs: 1500 },
      action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 2, 3], kinds: [shares, seeds], loss: 1 },
      forMs: 2000,
    }
phases: { faultsMs: 5000 }
expect: pass
