# A balance that covers one transaction is promised to many, and earlier transactions spend it, within one block and across several
# unexecuted ones, since commit votes come late. No honest leader includes a transaction that cannot pay (M6).
version: 1
name: promised_fees
seed: 1606
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
workload: { clients: 3, perSecond: 30, mix: { transfer: 4, promised: 1 } }
faults:
  - {
      when: { on: time, atMs: 800 },
      action: { type: link, from: [0, 1, 2, 3], to: [0, 1, 2, 3], kinds: [commit], extraDelayMs: [50, 150] },
      forMs: 1500,
    }
phases: { faultsMs: 2500 }
expect: pass
