// Every benchmark by name: the one list that main.ts serves.

import type { Benchmark } from "./benchmark.ts";
import { LEDGER_BENCHMARKS } from "./chain/ledger-benchmarks.ts";
import { MEMBERSHIP_BENCHMARKS } from "./chain/membership-benchmarks.ts";
import { MIGRATION_BENCHMARK } from "./chain/migration-benchmark.ts";
import { RULES_UPGRADE_BENCHMARK } from "./chain/rules-upgrade-benchmark.ts";
import { CHAOS_CLUSTER_BENCHMARKS } from "./chaos/cluster-experiments.ts";
import { CHAOS_MESH_BENCHMARK } from "./chaos/mesh.ts";
import { CHAOS_MUTATION_BENCHMARK } from "./chaos/mutation.ts";
import { CHAOS_OVERHEAD_BENCHMARK } from "./chaos/overhead.ts";
import { GITOPS_BENCHMARKS } from "./clusters/gitops.ts";
import { CLUSTER_PLATFORMS } from "./clusters/platforms.ts";
import { RELEASE_REHEARSAL } from "./clusters/rehearsal.ts";
import { CLUSTER_RESTORE } from "./clusters/restore.ts";
import { CLUSTER_UPGRADE } from "./clusters/upgrade.ts";
import { CLUSTER_VERSIONS } from "./clusters/versions.ts";
import { CONSENSUS_BENCHMARKS } from "./consensus/consensus-benchmarks.ts";
import { DRIVER_BENCHMARKS } from "./consensus/driver-benchmarks.ts";
import { FAIRNESS_BENCHMARK } from "./consensus/fairness-benchmark.ts";
import { FIRST_MINUTE_BENCHMARKS } from "./consensus/first-minute-benchmarks.ts";
import { SAFETY_BENCHMARK } from "./consensus/safety-benchmark.ts";
import { SIM_BENCHMARKS } from "./consensus/sim-benchmarks.ts";
import { SIM_COVER_BENCHMARKS } from "./consensus/sim-cover-benchmarks.ts";
import { CONSOLE_BENCHMARK } from "./console/console-benchmark.ts";
import { DAEMON_BENCHMARKS } from "./daemon-benchmarks.ts";
import { DEVNET_BENCHMARKS } from "./devnet-benchmarks.ts";
import { MEMORY_BENCHMARKS } from "./memory-benchmarks.ts";
import { ALERTS_BENCHMARK } from "./monitoring/alerts-benchmark.ts";
import { CONVERGENCE_BENCHMARKS } from "./network/convergence-benchmarks.ts";
import { CORES_BENCHMARKS } from "./network/cores-benchmarks.ts";
import { DOUBLE_SPEND_BENCHMARKS } from "./network/double-spend-benchmarks.ts";
import { FUZZ_BENCHMARKS } from "./network/fuzz-benchmarks.ts";
import { OVERHEAD_BENCHMARKS } from "./network/overhead-benchmarks.ts";
import { PARTITION_BENCHMARKS } from "./network/partition-benchmarks.ts";
import { REJOIN_BENCHMARKS } from "./network/rejoin-benchmarks.ts";
import { SNAPSHOT_BENCHMARKS } from "./network/snapshot-benchmarks.ts";
import { STRANGER_BENCHMARKS } from "./network/stranger-benchmarks.ts";
import { SYNC_BENCHMARKS } from "./network/sync-benchmarks.ts";
import { VERSION_BENCHMARKS } from "./network/version-benchmarks.ts";
import { CALM_BENCHMARKS } from "./operator/calm-benchmarks.ts";
import { CHANGES_BENCHMARK } from "./operator/changes-benchmark.ts";
import { CONTROL_PLANE_BENCHMARK } from "./operator/control-plane-benchmark.ts";
import { COST_BENCHMARKS } from "./operator/cost-benchmarks.ts";
import { DRAIN_BENCHMARK } from "./operator/drain-benchmark.ts";
import { MODEL_BENCHMARKS } from "./operator/model-benchmarks.ts";
import { RACES_BENCHMARK } from "./operator/races-benchmark.ts";
import { RESPONSE_TIMES_BENCHMARK } from "./operator/response-times-benchmark.ts";
import { UPGRADE_BENCHMARK } from "./operator/upgrade-benchmarks.ts";
import { PATHS_BENCHMARKS } from "./paths-benchmarks.ts";
import { PERF_BENCHMARKS } from "./perf-benchmarks.ts";
import { HISTORY_BENCHMARK } from "./rpc/history-benchmark.ts";
import { MANY_ADDRESSES_BENCHMARK } from "./rpc/many-addresses-benchmark.ts";
import { SUBSCRIPTIONS_BENCHMARK } from "./rpc/subscriptions-benchmark.ts";
import { EXACTLY_ONCE_BENCHMARK } from "./sdk/exactly-once-benchmark.ts";
import { SOAK_BENCHMARKS } from "./soak-benchmarks.ts";
import { START_BENCHMARKS } from "./start-benchmarks.ts";
import { STRESS_BENCHMARKS } from "./stress-benchmarks.ts";

export const ALL_BENCHMARKS: readonly Benchmark[] = [
  ...START_BENCHMARKS,
  ...PATHS_BENCHMARKS,
  RESPONSE_TIMES_BENCHMARK,
  ...GITOPS_BENCHMARKS,
  CLUSTER_RESTORE,
  CLUSTER_VERSIONS,
  CLUSTER_UPGRADE,
  RULES_UPGRADE_BENCHMARK,
  FAIRNESS_BENCHMARK,
  CLUSTER_PLATFORMS,
  RELEASE_REHEARSAL,
  ...MODEL_BENCHMARKS,
  ...COST_BENCHMARKS,
  CHANGES_BENCHMARK,
  UPGRADE_BENCHMARK,
  ALERTS_BENCHMARK,
  ...CALM_BENCHMARKS,
  DRAIN_BENCHMARK,
  RACES_BENCHMARK,
  CONTROL_PLANE_BENCHMARK,
  ...STRESS_BENCHMARKS,
  ...CHAOS_CLUSTER_BENCHMARKS,
  CHAOS_MESH_BENCHMARK,
  CHAOS_MUTATION_BENCHMARK,
  CHAOS_OVERHEAD_BENCHMARK,
  ...DEVNET_BENCHMARKS,
  ...FIRST_MINUTE_BENCHMARKS,
  ...PERF_BENCHMARKS,
  SUBSCRIPTIONS_BENCHMARK,
  MANY_ADDRESSES_BENCHMARK,
  HISTORY_BENCHMARK,
  CONSOLE_BENCHMARK,
  EXACTLY_ONCE_BENCHMARK,
  SAFETY_BENCHMARK,
  ...SIM_BENCHMARKS,
  ...SIM_COVER_BENCHMARKS,
  ...MEMBERSHIP_BENCHMARKS,
  ...LEDGER_BENCHMARKS,
  MIGRATION_BENCHMARK,
  ...STRANGER_BENCHMARKS,
  ...PARTITION_BENCHMARKS,
  ...DOUBLE_SPEND_BENCHMARKS,
  ...MEMORY_BENCHMARKS,
  ...DAEMON_BENCHMARKS,
  ...SYNC_BENCHMARKS,
  ...CORES_BENCHMARKS,
  ...SNAPSHOT_BENCHMARKS,
  ...OVERHEAD_BENCHMARKS,
  ...REJOIN_BENCHMARKS,
  ...VERSION_BENCHMARKS,
  ...CONVERGENCE_BENCHMARKS,
  ...SOAK_BENCHMARKS,
  ...FUZZ_BENCHMARKS,
  ...DRIVER_BENCHMARKS,
  ...CONSENSUS_BENCHMARKS,
];
