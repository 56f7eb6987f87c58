# Clients send requests of 16 payloads, so proposals travel as runs of batches and the rings go round. For a while the batches of one
# validator reach only one other, whose proposals then name batches that the rest lack.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: batches_withheld
seed: 606
application: "null"
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { syncMs: [5, 15] }
workload: { clients: 8, perSecond: 40, request: { count: 16, bytes: 512 }, mix: { transfer: 8, duplicate: 1 } }
faults:
  - { type: delay, from: 0, to: [2, 3], by: 2s..3s, kinds: [transactions], at: 500ms, for: 1s }
phases: { faultsMs: 2s }
expect: pass
