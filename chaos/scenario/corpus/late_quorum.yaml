# Votes and timeouts take three seconds for a while, so a QC comes long after its view's deadline. Δ grows by a step, and not to the length
# of the wait. That view is led by validator 0, which has the weight to move Δ alone.
# Covers: R5, LT1
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: late_quorum
seed: 4801
weights: [2, 1, 1, 1]
topology: { type: uniform, delayMs: [2, 8] }
protocol: { deltaMsMax: 10000, heartbeatMs: 100 }
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: delay, from: all, to: all, by: 3s, kinds: [vote, timeout], when: { on: view, view: 12 }, for: 3.5s }
phases: { faultsMs: 5s }
expect: pass
