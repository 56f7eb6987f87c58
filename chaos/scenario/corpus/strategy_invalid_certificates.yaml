# Certificates that claim a quorum that never existed.
# Covers: R3, R10, R11
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_invalid_certificates
seed: 709
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 100 }
byzantine:
  - { validator: 3, strategy: invalidCertificates, chance: 0.5 }
phases: { faultsMs: 2s }
expect: pass
