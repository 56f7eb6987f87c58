# Genesis time is half a minute ahead of the validators' clocks, which are corrected after five seconds. Nothing is lost by then, and the
# chain starts.
version: 1
name: genesis_to_come
seed: 16
validators: 4
workload: { perSecond: 4 }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: clockSkew, validator: 0, offsetMs: -30000 }, forMs: 5000 }
  - { when: { on: time, atMs: 0 }, action: { type: clockSkew, validator: 1, offsetMs: -30000 }, forMs: 5000 }
  - { when: { on: time, atMs: 0 }, action: { type: clockSkew, validator: 2, offsetMs: -30000 }, forMs: 5000 }
  - { when: { on: time, atMs: 0 }, action: { type: clockSkew, validator: 3, offsetMs: -30000 }, forMs: 5000 }
phases: { faultsMs: 8000 }
expect: pass
