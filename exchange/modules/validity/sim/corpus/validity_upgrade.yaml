# Private transfers begin in version 1, a plan upgrades them while accounts hold money, and the venue then retires the rollup. The operator
# cheats in every other batch, owners exit in both ways, and a validator restarts.
# Covers: ZK16, ZK17, ZK19
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: validity_upgrade
seed: 2202
validators: 4
protocol: { proposeDelayMs: 50 }
markets: { perSecond: 0 }
modules:
  perSecond: 1
  upgrades:
    - { at: 100ms, heightsAhead: 6, modules: [{ name: venue }, { name: validity, version: 1 }] }
    - { at: 7s, heightsAhead: 6, modules: [{ name: validity, version: 2 }] }
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 0, at: 9s, for: 400ms }
phases: { faultsMs: 18s }
expect: pass
