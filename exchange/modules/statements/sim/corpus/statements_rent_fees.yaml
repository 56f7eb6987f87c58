# Accounts are watched beside rent and congestion fees, and a validator restarts.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: statements_rent_fees
seed: 1519
modules:
  perSecond: 0
  genesis: [{ name: rent }, { name: fees }, { name: statements }]
workload: { clients: 1, perSecond: 2 }
faults:
  - { type: kill, validator: 2, at: 1s, for: 500ms }
phases: { faultsMs: 2s }
expect: pass
