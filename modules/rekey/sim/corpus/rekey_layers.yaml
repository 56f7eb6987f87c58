# Owners of hidden accounts, of private transfers and of money in a rollup change their keys, while a thief goes on signing with the old
# ones and a validator restarts.
# Covers: AK11, AK13, AK18
# yaml-language-server: $schema=../../../../chaos/scenario/scenario.schema.json
version: 1
name: rekey_layers
seed: 2701
protocol: { deltaMsMin: 100, deltaMsMax: 200, proposeDelayMs: 50 }
markets: { perSecond: 0 }
sealing: { perSecond: 0 }
modules:
  perSecond: 0
  genesis:
    - { name: venue }
    - { name: oracles }
    - { name: margin }
    - { name: programs }
    - { name: rollups }
    - { name: validity }
    - { name: hidden }
    - { name: rekey }
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 0, at: 5s, for: 400ms }
phases: { faultsMs: 9s }
expect: pass
