# Validator 1 leads view 5 without its parent block, which arrives after it has timed out but while it is still in that view. It must not
# propose then.
# Covers: R1
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: late_parent
seed: 55
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, heartbeatMs: 100, resendMs: 100 }
workload: { perSecond: 12 }
faults:
  - {
      type: drop,
      from: [0, 2, 3],
      to: 1,
      chance: 100%,
      kinds: [proposal, transactions, status, response],
      when: { on: view, view: 4 },
      for: 600ms,
    }
  - {
      type: drop,
      from: [0, 2, 3],
      to: 1,
      chance: 100%,
      kinds: [proposal, vote, commit, timeout, certificate, status],
      when: { on: view, view: 5, validator: 1 },
      for: 1.5s,
    }
phases: { faultsMs: 2.5s }
expect: pass
