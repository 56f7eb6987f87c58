# Validator 3 sends everything just before its deadline, and later still to validator 1, so its seeds miss every block. The others bypass
# it as an opener. If each block waited for the fall-back, the median would more than triple. The search found this attack.
# Covers: O6, LT3
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: late_opener
seed: 4743
validators: 4
protocol: { deltaMsMax: 10000, heartbeatMs: 1000, resendMs: 500 }
finality: fast
sealing: { perSecond: 60, fewSealed: 0, openMs: 250, mix: { valid: 1 } }
workload: { clients: 4, perSecond: 10, mix: { transfer: 1 } }
byzantine:
  - validator: 3
    strategy: scheduled
    schedule:
      - { action: delay, deadlines: 1, ms: -33 }
      - { action: delay, deltas: 1.42, peers: [1] }
      - { action: delay, deltas: 0.6, kinds: [commit, openingRequest, response] }
phases: { faultsMs: 8s }
expectSpeed: { from: 3s }
expect: pass
