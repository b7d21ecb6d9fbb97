# The TimeCoin operator, bundled. Build with the repository root as context.
# Runs as uid 1000, or any other, on a read-only root file system; needs no shell and writes nothing.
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
COPY operator/src operator/src
RUN node tools/packaging/build-operator.ts

FROM node:26-trixie-slim
ARG VERSION=0.0.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="timecoin-operator" \
      org.opencontainers.image.description="Kubernetes operator for TimeCoin networks" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
ENV NODE_ENV=production
WORKDIR /app
COPY --from=build /src/operator/dist/ ./
USER 1000:1000
EXPOSE 8080
STOPSIGNAL SIGTERM
# A small heap and no optimizing compilers: less memory for a little more CPU
# (docs/design/operator.md#cost).
ENTRYPOINT ["node", "--optimize-for-size", "--max-opt=1", "/app/operator.mjs"]
