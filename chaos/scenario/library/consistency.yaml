# Clients of the SDK fail over to nodes that lag, are cut off or die: writes stay linearizable, and no read goes back.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: consistency
seed: 8009
validators: 4
# With a long heartbeat, clients take a node that lags for an idle one.
protocol: { deltaMsMin: 100, deltaMsMax: 1000, heartbeatMs: 10000 }
workload: { perSecond: 4, mix: { transfer: 1 }, consistency: { clients: 8 } }
faults:
  # A node that lags proves old states. One that is cut off under load cannot prove its last state.
  - { type: delay, from: [0, 1, 3], to: 2, by: 2s, at: 2s, for: 11s }
  - { type: partition, groups: [[0, 1, 3], [2]], at: 13s, for: 2s }
  - { type: kill, validator: 1, at: 16s, for: 1s }
  - { type: partition, groups: [[0, 1], [2, 3]], at: 18s, for: 2s }
phases: { faultsMs: 20s }
expect: pass
