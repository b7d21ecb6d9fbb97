# A newcomer's machine: Docker, Node and npm, a user of the docker group, and no Go. A registry on its
# loopback replaces the public one.
FROM node:26-trixie-slim
RUN apt-get update && apt-get install -y --no-install-recommends \
      docker.io docker-cli docker-buildx docker-registry iptables runc procps kmod busybox \
 && rm -rf /var/lib/apt/lists/* && usermod --append --groups docker node
COPY engine.sh overlay2.json containerd.json registry.yml /etc/newcomer/
ENV DOWNLOAD_MIRROR=http://127.0.0.1:5001
CMD ["sh", "/etc/newcomer/engine.sh"]
