# Large lanes of sealed transactions with equal fees, whose outcome depends on their order. All validators execute them in the order drawn
# from their seeds.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_equals
seed: 362
validators: 4
topology: { type: uniform, delayMs: [20, 60] }
sealing: { keygenWindowMs: 300, perSecond: 200, mix: { valid: 6, failing: 1 } }
workload: { clients: 3, perSecond: 5 }
phases: { faultsMs: 4s }
expect: pass
