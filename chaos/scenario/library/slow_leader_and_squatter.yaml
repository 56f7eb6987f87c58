# One validator proposes just in time and one client squats: signed and sealed transfers keep half of their speed or more.
# Covers: UA3
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: slow_leader_and_squatter
seed: 947
validators: 4
protocol: { deltaMsMax: 10s, heartbeatMs: 1s }
sealing: { perSecond: 10, mix: { valid: 1 } }
workload: { clients: 4, perSecond: 40, mix: { transfer: 1 }, squatter: { accounts: 2, perSecond: 500 } }
byzantine:
  - { validator: 3, strategy: justInTime }
phases:
  faultsMs: 1m # Several periods of the leaders' time budgets (LT3), also at five blocks a second.
  settleMsMax: 5m # The squatter's last transfers need 240 more blocks.
expect: pass
expectSpeed: {}
