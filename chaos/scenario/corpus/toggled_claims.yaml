# Validator 0 is down for a while, and then validator 3 sends only claims of a huge height, which it keeps retracting. The chain needs
# validator 0's vote, so its block sync must not wait for a snapshot that is only claimed. The distances are those of real nodes.
# Covers: E30
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: toggled_claims
seed: 2801
validators: 4
# Equal delays keep the order of messages on a link, as a stream does.
topology: { type: uniform, delayMs: [2, 2] }
protocol: { heartbeatMs: 100, commonHeightsApart: 4096, joiningLead: 16384 }
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 0, at: 500ms, for: 3s }
byzantine:
  - { validator: 3, strategy: toggledClaims }
phases: { faultsMs: 4s }
expect: pass
