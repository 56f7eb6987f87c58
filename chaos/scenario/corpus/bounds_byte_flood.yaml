# In every view one validator sends more than the others' input queues hold, while their disks are slow. Honest votes that queue behind a
# write must not be dropped.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: bounds_byte_flood
seed: 61
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { syncMs: [10, 25] }
byzantine:
  - { validator: 2, strategy: byteFlood }
phases: { faultsMs: 3s }
expect: pass
