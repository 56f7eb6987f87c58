# A leader shows an older certificate than its parent's, or none for the views that it skips.
# Covers: R1, R2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_stale_certificates
seed: 962
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { deltaMsMin: 50, deltaMsMax: 400, heartbeatMs: 30 }
workload: { perSecond: 20 }
byzantine:
  - { validator: 2, strategy: staleCertificates }
phases: { faultsMs: 3s }
expect: pass
