# Four members expel a hostile one, and have no successor. The three others must take the sealing key over and go on, also after one
# of them restarts.
# Covers: E16, OG2
# yaml-language-server: $schema=../../../../chaos/scenario/scenario.schema.json
version: 1
name: consortium_of_three
seed: 2803
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
sealing: { perSecond: 1, keygenWindowMs: 500 }
members:
  seats: 4
  changes:
    - { type: expel, validator: 3, at: 2s }
modules:
  genesis: [{ name: consortium }]
faults:
  - { type: kill, validator: 1, at: 7s, for: 1s }
byzantine:
  - { validator: 3, strategy: equivocatingLeader, chance: 30% }
phases: { faultsMs: 9s }
expect: pass
