# A Debian server with systemd and Node.js. Docker mounts the container's own control groups read-only, and systemd
# must write to them.
FROM node:26-trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends systemd \
 && rm -rf /var/lib/apt/lists/*
ENV container=docker
STOPSIGNAL SIGRTMIN+3
CMD findmnt --submounts --list --noheadings --output TARGET /sys/fs/cgroup | xargs -n 1 mount -o remount,bind,rw \
 && exec /usr/lib/systemd/systemd
