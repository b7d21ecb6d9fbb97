#!/bin/sh
# The engine, the registry and the mirror of downloads of a newcomer's machine.
set -eu
docker-registry serve /etc/newcomer/registry.yml &
busybox httpd -p 127.0.0.1:5001 -h /srv
# If the host provides a runtime, containers start with it.
if [ -x /usr/local/bin/runtime ]; then
  exec dockerd --config-file "/etc/newcomer/$IMAGE_STORE.json" \
    --add-runtime given=/usr/local/bin/runtime --default-runtime given
fi
exec dockerd --config-file "/etc/newcomer/$IMAGE_STORE.json"
