# A validator that withholds its decryption shares delays no sealed transaction: the others' shares decrypt it.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: withheld_shares
seed: 917
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
sealing: { perSecond: 5, mix: { valid: 1 } }
workload: { perSecond: 10, mix: { transfer: 1 } }
byzantine:
  - { validator: 3, strategy: shareWithholding }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass
