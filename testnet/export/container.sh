#!/bin/sh
# Runs a validator in a container. Container engines start it again whatever it ended with. After exit code 129 that must not be: then the container
# stays, serves nothing, and waits for an operator.
node --max-semi-space-size=8 scripts/validator.ts "$@" &
validator=$!
trap 'kill -TERM "$validator" 2>/dev/null' TERM INT
wait "$validator"
code=$?
# A signal ends the first wait, but not yet the validator.
while kill -0 "$validator" 2>/dev/null; do
  wait "$validator"
  code=$?
done
[ "$code" -ne 129 ] && exit "$code"
echo "this validator must not be started again before somebody has looked: see exit code 129 in docs/operate/node.md" >&2
trap 'exit 129' TERM INT
while :; do
  sleep 3600 &
  wait $!
done
