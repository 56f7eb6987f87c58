# For two seconds clients send twenty times their usual load: nothing is lost, and the cluster soon returns to normal.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: load_burst
seed: 934
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { clients: 12, perSecond: 20, burst: { at: 2s, for: 2s, perSecond: 400 }, mix: { transfer: 1 } }
phases: { faultsMs: 8s, settleMsMax: 30s }
expect: pass
