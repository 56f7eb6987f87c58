# No faults. Any violation here is a bug in the simulator, a checker, or the product's happy path.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: calm
seed: 2100
validators: 4
workload: { clients: 3, perSecond: 10 }
expect: pass
