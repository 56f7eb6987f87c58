# No faults, and clients send many plain transfers. No view may time out, least of all by the timer of an earlier view.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: calm_busy
seed: 77
validators: 4
workload: { clients: 3, perSecond: 30, mix: { transfer: 4, linked: 1, pend: 1 } }
expect: pass
