# A stall beside a short fault, whose end must not switch the check off.
version: 1
expect: stall
faults:
  - { type: partition, groups: [[0, 1], [2, 3]] }
  - { type: pause, validator: 3, at: 100ms, for: 200ms }
