# The hardest case of failure 4: all four vote in a view and all time out. The votes reach only 0 and 1, the timeouts only 2 and 3, so two
# leave by QC and two by TC, and each pair sees the other's certificate only later. Both pairs must follow any later leader (R6, R8).
version: 1
name: failure_04_two_against_two
seed: 52
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, resendMs: 100 }
workload: { perSecond: 8 }
faults:
  - {
      when: { on: time, atMs: 600 },
      action: { type: link, from: [0, 1, 2, 3], to: [0, 1], kinds: [vote], extraDelayMs: [260, 280] },
      forMs: 1000,
    }
  - { when: { on: time, atMs: 600 }, action: { type: link, from: [0, 1, 2, 3], to: [0, 1], kinds: [timeout], loss: 1 }, forMs: 1000 }
  - { when: { on: time, atMs: 600 }, action: { type: link, from: [2, 3], to: [0, 1], kinds: [certificate], loss: 1 }, forMs: 1000 }
  - { when: { on: time, atMs: 600 }, action: { type: link, from: [0, 1, 2, 3], to: [2, 3], kinds: [vote], loss: 1 }, forMs: 1000 }
  - { when: { on: time, atMs: 600 }, action: { type: link, from: [0, 1], to: [2, 3], kinds: [certificate], loss: 1 }, forMs: 1000 }
phases: { faultsMs: 4000 }
expect: pass
