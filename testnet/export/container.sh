#!/bin/sh
# Runs a validator in a container. Container engines restart a container whatever its exit code, which must not happen after 129. In that
# case the container stays up, serves nothing, and waits for an operator.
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
echo "the validator stopped for safety (exit code 129): read its log before you start it again" >&2
trap 'exit 129' TERM INT
while :; do
  sleep 3600 &
  wait $!
done
