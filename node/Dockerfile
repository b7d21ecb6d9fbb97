# The TimeCoin node: `timed` (daemon) and `time-cli`. Build with the repository root as context.
# Runs as uid 1000, or any other, on a read-only root file system; needs no shell; /var/lib/timecoin is its data.
FROM node:26-trixie-slim AS build
# The system's certificate store decides whom npm trusts, as everywhere else on the machine.
ENV NODE_OPTIONS=--use-system-ca
# Further authorities as PEM text, for a registry or proxy with a certificate of its own.
ARG EXTRA_CERTIFICATES=
ENV NODE_EXTRA_CA_CERTS=/authorities.pem
RUN printf '%s\n' "$EXTRA_CERTIFICATES" > "$NODE_EXTRA_CA_CERTS"
ARG NPM_REGISTRY=
WORKDIR /src
COPY package.json package-lock.json ./
COPY packages/protocol/package.json packages/protocol/
COPY packages/runtime/package.json packages/runtime/
COPY packages/sdk/package.json packages/sdk/
COPY packages/chaos/package.json packages/chaos/
COPY packages/console/package.json packages/console/
COPY node/package.json node/
COPY operator/package.json operator/
COPY e2e/package.json e2e/
# Up to this step both images of the project are alike, so the packages are installed once.
RUN if [ -n "$NPM_REGISTRY" ]; then npm config set registry "$NPM_REGISTRY" --location=user; fi \
 && npm ci --workspace node --workspace operator --no-audit --no-fund --ignore-scripts
COPY tsconfig.base.json ./
COPY tools/packaging tools/packaging
COPY packages/protocol/src packages/protocol/src
COPY packages/runtime/src packages/runtime/src
COPY packages/sdk/src packages/sdk/src
COPY packages/chaos/src packages/chaos/src
COPY packages/console/browser-build.ts packages/console/build-page.ts packages/console/
COPY packages/console/src packages/console/src
COPY e2e/scenarios e2e/scenarios
COPY node/src node/src
RUN node tools/packaging/build-node.ts

FROM node:26-trixie-slim
ARG VERSION=0.0.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="timed" \
      org.opencontainers.image.description="TimeCoin node: a Byzantine-fault-tolerant blockchain daemon" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
# glibc keeps memory for each thread apart, 5 MiB that a daemon does not need.
ENV NODE_ENV=production BUILD_VERSION=${VERSION} TIMED_BUILD_COMMIT=${REVISION} MALLOC_ARENA_MAX=2
WORKDIR /app
COPY --from=build /src/node/package.json ./package.json
COPY --from=build /src/node/dist ./dist
# Any other UID can write the data as a member of group 0, which a user without a passwd entry is.
RUN mkdir -p /var/lib/timecoin compile-cache && chown 1000:0 /var/lib/timecoin compile-cache \
 && chmod g+w /var/lib/timecoin
USER 1000:1000
# V8's bytecode, made once here instead of at each start. It holds for this user. A devnet runs until it reports its
# first block, so that the functions for links and consensus are in it.
ENV NODE_COMPILE_CACHE=/app/compile-cache
RUN node dist/timed.js --version && mkfifo /tmp/stop \
 && node dist/timed.js devnet --no-console --json --stop-with-stdin < /tmp/stop | head -n 1 > /tmp/stop \
 && rm /tmp/stop
VOLUME /var/lib/timecoin
EXPOSE 24000 24001 24003 24100 24101 24103
STOPSIGNAL SIGTERM
# Without it a busy daemon keeps 50 MiB of young objects (node/src/devnet/memory-flags.ts).
ENTRYPOINT ["node", "--max-semi-space-size=8", "/app/dist/timed.js"]
CMD ["run"]
