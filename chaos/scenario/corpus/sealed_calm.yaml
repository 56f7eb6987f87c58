# Sealed transactions of every kind on a healthy cluster: distributed key generation (DKG), inclusion lists, lanes and decryption.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_calm
seed: 301
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 0 }
sealing: { perSecond: 60, mix: { valid: 5, failing: 4, refused: 2, copied: 2 } }
workload: { clients: 3, perSecond: 10 }
phases: { faultsMs: 4s }
expect: pass
