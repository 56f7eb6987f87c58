# Commit votes are lost for more views than one range of final blocks holds; then one CC makes all of them final. Validator 2, which was
# away, gets the first range with bare headers that lead on to the block of that CC.
# Covers: R7
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: range_with_trailing_headers
seed: 63
weights: [2, 2, 1]
topology: { type: uniform, delayMs: [1, 2] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, heartbeatMs: 10, resendMs: 100, syncMs: [0, 0.5] }
application: "null"
workload: { clients: 1, perSecond: 4 }
faults:
  - { type: kill, validator: 2, at: 100ms, for: 6s }
  - { type: drop, from: [0, 1], to: [0, 1], chance: 100%, kinds: [commit], at: 150ms, for: 5.6s }
phases: { faultsMs: 6.3s }
expect: pass
