# Validator 3's clock is 5 s behind to the end, so the check of alerts gets its scrape however late the trace is read.
version: 1
name: silenced
seed: 952
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000, heartbeatMs: 200 }
workload: { perSecond: 4, mix: { transfer: 1 } }
faults:
  - { type: clockSkew, validator: 3, by: -5s, at: 0s, for: forever }
phases: { faultsMs: 30s, settleMsMax: 30s }
expect: pass
