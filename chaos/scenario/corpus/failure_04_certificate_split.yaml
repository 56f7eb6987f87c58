# Some leave a view by its QC, others by its TC, and must accept each other's ancestry. Votes and certificates reach all but validator 0
# later than the timeouts, so that it leaves by QC what the others leave by TC.
# Covers: failure 4
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_04_certificate_split
seed: 44
validators: 4
topology: { type: uniform, delayMs: [2, 10] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, resendMs: 100 }
workload: { perSecond: 8 }
faults:
  - { type: delay, from: all, to: [1, 2, 3], by: 60ms..320ms, kinds: [vote, certificate], at: 500ms, for: 6s }
  - { type: delay, from: all, to: [2, 3], by: 60ms..320ms, kinds: [vote, certificate], at: 7s, for: 3s }
phases: { faultsMs: 10s }
expect: pass
