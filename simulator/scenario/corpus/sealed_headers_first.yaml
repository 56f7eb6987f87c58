# Validator 6 returns while openings are delayed, and gets headers before their blocks. Validator 5 does not learn what is ordered and
# keeps listing it. A node that validated a lane without its ancestors would blame an honest leader (SL2).
version: 1
name: sealed_headers_first
seed: 321
validators: 7
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 40, deltaMsMax: 80, proposeDelayMs: 20 }
sealing: { perSecond: 60, mix: { valid: 1 } }
workload: { clients: 1, perSecond: 10 }
faults:
  - {
      when: { on: time, atMs: 1000 },
      action:
        {
          type: link,
          from: [0, 1, 2, 3, 4, 5, 6],
          to: [0, 1, 2, 3, 4, 5, 6],
          kinds: [shares, seeds, openingRequest, proofRequest, proofs],
          loss: 1,
        },
      forMs: 900,
    }
  - {
      when: { on: time, atMs: 1000 },
      action: { type: link, from: [0, 1, 2, 3, 4], to: [5], kinds: [proposal, response], loss: 1 },
      forMs: 900,
    }
  - { when: { on: time, atMs: 1000 }, action: { type: partition, groups: [[0, 1, 2, 3, 4, 5], [6]] }, forMs: 500 }
  - {
      when: { on: time, atMs: 1000 },
      action: { type: link, from: [0, 1, 2, 3, 4, 5], to: [6], kinds: [response], extraDelayMs: [90, 100] },
      forMs: 800,
    }
phases: { faultsMs: 2000 }
expect: pass
