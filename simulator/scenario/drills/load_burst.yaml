# For two seconds clients send twenty times their usual load: nothing is lost, and the cluster soon returns to normal.
version: 1
name: load_burst
seed: 934
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { clients: 12, perSecond: 20, burst: { atMs: 2000, forMs: 2000, perSecond: 400 }, mix: { transfer: 1 } }
phases: { faultsMs: 8000, settleMsMax: 30000 }
expect: pass
