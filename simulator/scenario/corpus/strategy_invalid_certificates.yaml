# R3, R10, R11: certificates that claim a quorum that never existed.
version: 1
name: strategy_invalid_certificates
seed: 709
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 100 }
byzantine:
  - { validator: 3, strategy: invalidCertificates, chance: 0.5 }
phases: { faultsMs: 2000 }
expect: pass
