# Channels run beside rent and congestion fees, and a validator restarts.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: channels_rent_fees
seed: 2022
modules:
  perSecond: 0
  genesis: [{ name: rent }, { name: fees }, { name: channels }]
workload: { clients: 1, perSecond: 2 }
faults:
  - { type: kill, validator: 2, at: 1s, for: 500ms }
phases: { faultsMs: 3s }
expect: pass
