# The largest set, of which 42 are down from the start. The others generate a sealing key, open sealed transactions, and hand the key on
# when one of them leaves. It takes minutes, so it is not among the scenarios that run by name.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: validators_128
seed: 128
validators: 128
protocol: { heartbeatMs: 100, resendMs: 500 }
sealing: { keygenWindowMs: 200, perSecond: 2, mix: { valid: 1 } }
members:
  seats: 128
  parameters: { answerMs: 20s }
  changes: [{ type: leave, validator: 0, at: 1.5s }]
workload: { perSecond: 2, mix: { transfer: 1 } }
faults:
  - { type: kill, validator: 86, at: 1ms, for: forever }
  - { type: kill, validator: 87, at: 1ms, for: forever }
  - { type: kill, validator: 88, at: 1ms, for: forever }
  - { type: kill, validator: 89, at: 1ms, for: forever }
  - { type: kill, validator: 90, at: 1ms, for: forever }
  - { type: kill, validator: 91, at: 1ms, for: forever }
  - { type: kill, validator: 92, at: 1ms, for: forever }
  - { type: kill, validator: 93, at: 1ms, for: forever }
  - { type: kill, validator: 94, at: 1ms, for: forever }
  - { type: kill, validator: 95, at: 1ms, for: forever }
  - { type: kill, validator: 96, at: 1ms, for: forever }
  - { type: kill, validator: 97, at: 1ms, for: forever }
  - { type: kill, validator: 98, at: 1ms, for: forever }
  - { type: kill, validator: 99, at: 1ms, for: forever }
  - { type: kill, validator: 100, at: 1ms, for: forever }
  - { type: kill, validator: 101, at: 1ms, for: forever }
  - { type: kill, validator: 102, at: 1ms, for: forever }
  - { type: kill, validator: 103, at: 1ms, for: forever }
  - { type: kill, validator: 104, at: 1ms, for: forever }
  - { type: kill, validator: 105, at: 1ms, for: forever }
  - { type: kill, validator: 106, at: 1ms, for: forever }
  - { type: kill, validator: 107, at: 1ms, for: forever }
  - { type: kill, validator: 108, at: 1ms, for: forever }
  - { type: kill, validator: 109, at: 1ms, for: forever }
  - { type: kill, validator: 110, at: 1ms, for: forever }
  - { type: kill, validator: 111, at: 1ms, for: forever }
  - { type: kill, validator: 112, at: 1ms, for: forever }
  - { type: kill, validator: 113, at: 1ms, for: forever }
  - { type: kill, validator: 114, at: 1ms, for: forever }
  - { type: kill, validator: 115, at: 1ms, for: forever }
  - { type: kill, validator: 116, at: 1ms, for: forever }
  - { type: kill, validator: 117, at: 1ms, for: forever }
  - { type: kill, validator: 118, at: 1ms, for: forever }
  - { type: kill, validator: 119, at: 1ms, for: forever }
  - { type: kill, validator: 120, at: 1ms, for: forever }
  - { type: kill, validator: 121, at: 1ms, for: forever }
  - { type: kill, validator: 122, at: 1ms, for: forever }
  - { type: kill, validator: 123, at: 1ms, for: forever }
  - { type: kill, validator: 124, at: 1ms, for: forever }
  - { type: kill, validator: 125, at: 1ms, for: forever }
  - { type: kill, validator: 126, at: 1ms, for: forever }
  - { type: kill, validator: 127, at: 1ms, for: forever }
phases: { faultsMs: 4s, coreHeights: 1 }
expect: pass
