# A following node gets no decryption shares, like a full node without a direct link. It requests the decryption results of many blocks at a
# time, and keeps up.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_without_shares
seed: 841
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 100 }
sealing: { perSecond: 20 }
builders:
  - {}
workload: { clients: 2, perSecond: 10, mix: { transfer: 1 } }
faults:
  - { type: drop, from: all, to: 4, chance: 100%, kinds: [shares, seeds] }
phases: { faultsMs: 8s }
expect: pass
