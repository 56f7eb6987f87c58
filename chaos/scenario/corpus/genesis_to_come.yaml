# Genesis time is half a minute ahead of the validators' clocks, which are corrected after five seconds. Nothing is lost by then, and the
# chain starts.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: genesis_to_come
seed: 16
validators: 4
workload: { perSecond: 4 }
faults:
  - { type: clockSkew, validator: 0, by: -30s, for: 5s }
  - { type: clockSkew, validator: 1, by: -30s, for: 5s }
  - { type: clockSkew, validator: 2, by: -30s, for: 5s }
  - { type: clockSkew, validator: 3, by: -30s, for: 5s }
phases: { faultsMs: 8s }
expect: pass
