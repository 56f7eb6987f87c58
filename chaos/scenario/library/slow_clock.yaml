# Validator 3's clock is 5 s behind: it follows the chain but gives no prepare vote, and a shipped alert must say so.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: slow_clock
seed: 951
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000, heartbeatMs: 200 }
workload: { perSecond: 4, mix: { transfer: 1 } }
faults:
  - { type: clockSkew, validator: 3, by: -5s, at: 1s, for: 22s }
phases: { faultsMs: 24s, settleMsMax: 30s }
expect: pass
