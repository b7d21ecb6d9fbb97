// `@timecoin/node/chaos-builder`: the builder of experiments, for a project that has installed only the node's package.

export * from "@timecoin/chaos/plan/builder";
