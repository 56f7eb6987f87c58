# One validator killed and one withholding its shares at n = 7: everything still opens.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_down_and_withholding
seed: 302
validators: 7
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 0 }
sealing: { perSecond: 60, fewSealed: 0, mix: { valid: 4, failing: 2 } }
workload: { clients: 3, perSecond: 5 }
faults:
  - { type: kill, validator: 6, at: 1.5s }
byzantine:
  - { validator: 5, strategy: shareWithholding }
phases: { faultsMs: 4s }
expect: pass
