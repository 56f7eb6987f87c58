# A following node gets no decryption shares, like a full node without a direct link. It requests the openings of many blocks at a time,
# and keeps up.
version: 1
name: builders_without_shares
seed: 841
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 100 }
sealing: { perSecond: 20 }
builders:
  - {}
workload: { clients: 2, perSecond: 10, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: link, from: [0, 1, 2, 3], to: [4], kinds: [shares, seeds], loss: 1 } }
phases: { faultsMs: 8000 }
expect: pass
