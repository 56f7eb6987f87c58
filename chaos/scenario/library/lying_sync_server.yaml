# A node that catches up verifies what it receives: it detects a peer with wrong heights and blocks, and asks others.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: lying_sync_server
seed: 914
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: lateStart, validator: 2, for: 5s }
byzantine:
  - { validator: 3, strategy: syncLies }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass
