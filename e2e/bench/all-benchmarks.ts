// Every benchmark by name: the one list that main.ts serves.

import type { Benchmark } from "./benchmark.ts";
import { BUILDS_BENCHMARK } from "./builds/builds-benchmark.ts";
import { CLONE_BENCHMARK } from "./chain/clone-benchmark.ts";
import { MIGRATION_BENCHMARK } from "./chain/migration-benchmark.ts";
import { RULES_UPGRADE_BENCHMARK } from "./chain/rules-upgrade-benchmark.ts";
import { CHAOS_EXPERIMENTS_BENCHMARK } from "./chaos/cluster-experiments.ts";
import { CHAOS_COMPARE_BENCHMARK } from "./chaos/compare.ts";
import { CHAOS_MESH_BENCHMARK } from "./chaos/mesh.ts";
import { CHAOS_MUTATION_BENCHMARK } from "./chaos/mutation.ts";
import { BACKUP_BENCHMARK } from "./clusters/backup.ts";
import { CLUSTER_CONSORTIUM } from "./clusters/consortium.ts";
import { CONTINUOUS_BACKUP } from "./clusters/continuous-backup.ts";
import { DISK_FULL_BENCHMARK } from "./clusters/disk-full.ts";
import { CLUSTER_GITOPS } from "./clusters/gitops.ts";
import { CLUSTER_PLATFORMS } from "./clusters/platforms.ts";
import { RELEASE_REHEARSAL } from "./clusters/rehearsal.ts";
import { REHEARSE } from "./clusters/rehearse.ts";
import { CLUSTER_RESTORE } from "./clusters/restore.ts";
import { CLUSTER_UPGRADE } from "./clusters/upgrade.ts";
import { YEAR_BENCHMARK } from "./clusters/year.ts";
import { FAIRNESS_BENCHMARK } from "./consensus/fairness-benchmark.ts";
import { MUTATION_BENCHMARK } from "./consensus/mutation-benchmark.ts";
import { PAUSES_BENCHMARK } from "./consensus/pauses-benchmark.ts";
import { PLANTS_BENCHMARK } from "./consensus/plants-benchmark.ts";
import { SAFETY_BENCHMARK } from "./consensus/seed-benchmarks.ts";
import { TAKEOVER_BENCHMARK } from "./consensus/takeover-benchmark.ts";
import { VIEW_CHANGE_BENCHMARK } from "./consensus/view-change-benchmark.ts";
import { CONSOLE_BENCHMARK } from "./console/console-benchmark.ts";
import { DAEMON_BENCHMARK } from "./daemon-benchmarks.ts";
import { DISCOVERY_BENCHMARK } from "./discovery/discovery-benchmark.ts";
import { LARGE_DEVNET_BENCHMARK, SHARED_DEVNET_BENCHMARK } from "./large-devnet-benchmark.ts";
import { MEMORY_BENCHMARK } from "./memory-benchmarks.ts";
import { ALERTS_BENCHMARK } from "./monitoring/alerts-benchmark.ts";
import { ATTACK_BENCHMARK } from "./network/attack-benchmarks.ts";
import { FAULTS_BENCHMARK } from "./network/faults-benchmark.ts";
import { FUZZ_BENCHMARK } from "./network/fuzz-benchmarks.ts";
import { OVERHEAD_BENCHMARK } from "./network/overhead-benchmarks.ts";
import { PROCESSES_BENCHMARK } from "./network/processes-benchmark.ts";
import { SYNC_BENCHMARKS } from "./network/sync-benchmarks.ts";
import { SYNC_MEMORY_BENCHMARK } from "./network/sync-memory-benchmark.ts";
import { VERSIONS_BENCHMARK } from "./network/version-benchmarks.ts";
import { CALM_BENCHMARKS } from "./operator/calm-benchmarks.ts";
import { CHANGES_BENCHMARK } from "./operator/changes-benchmark.ts";
import { CONTROL_PLANE_BENCHMARK } from "./operator/control-plane-benchmark.ts";
import { COST_BENCHMARKS } from "./operator/cost-benchmarks.ts";
import { DRAIN_BENCHMARK } from "./operator/drain-benchmark.ts";
import { MODEL_BENCHMARKS } from "./operator/model-benchmarks.ts";
import { RACES_BENCHMARK } from "./operator/races-benchmark.ts";
import { UPGRADE_BENCHMARK } from "./operator/upgrade-benchmarks.ts";
import { PATHS_BENCHMARK } from "./paths-benchmarks.ts";
import { PERF_BENCHMARKS } from "./perf-benchmarks.ts";
import { PRODUCTION_BENCHMARK } from "./production/production-benchmark.ts";
import { HISTORY_BENCHMARK } from "./rpc/history-benchmark.ts";
import { MANY_ADDRESSES_BENCHMARK } from "./rpc/many-addresses-benchmark.ts";
import { PROXIED_BENCHMARK } from "./rpc/proxied-benchmark.ts";
import { SUBSCRIPTIONS_BENCHMARK } from "./rpc/subscriptions-benchmark.ts";
import { EXACTLY_ONCE_BENCHMARK } from "./sdk/exactly-once-benchmark.ts";
import { SIGNER_CLUSTER_BENCHMARK } from "./signer/cluster-benchmark.ts";
import { SIGNER_COST_BENCHMARK } from "./signer/cost-benchmark.ts";
import { SOAK_BENCHMARK } from "./soak-benchmarks.ts";
import { START_BENCHMARK } from "./start-benchmarks.ts";
import {
  LARGE_STRESS_BENCHMARK,
  RELEASE_STRESS_BENCHMARK,
  STRESS_BENCHMARK,
} from "./stress-benchmarks.ts";

export const ALL_BENCHMARKS: readonly Benchmark[] = [
  START_BENCHMARK,
  PATHS_BENCHMARK,
  CLUSTER_GITOPS,
  CLUSTER_RESTORE,
  BACKUP_BENCHMARK,
  CONTINUOUS_BACKUP,
  REHEARSE,
  PRODUCTION_BENCHMARK,
  CLUSTER_UPGRADE,
  CLUSTER_CONSORTIUM,
  SIGNER_CLUSTER_BENCHMARK,
  RULES_UPGRADE_BENCHMARK,
  FAIRNESS_BENCHMARK,
  PAUSES_BENCHMARK,
  CLUSTER_PLATFORMS,
  RELEASE_REHEARSAL,
  ...MODEL_BENCHMARKS,
  ...COST_BENCHMARKS,
  CHANGES_BENCHMARK,
  UPGRADE_BENCHMARK,
  ALERTS_BENCHMARK,
  YEAR_BENCHMARK,
  DISK_FULL_BENCHMARK,
  ...CALM_BENCHMARKS,
  DRAIN_BENCHMARK,
  RACES_BENCHMARK,
  CONTROL_PLANE_BENCHMARK,
  STRESS_BENCHMARK,
  LARGE_STRESS_BENCHMARK,
  RELEASE_STRESS_BENCHMARK,
  CHAOS_EXPERIMENTS_BENCHMARK,
  CHAOS_MESH_BENCHMARK,
  CHAOS_MUTATION_BENCHMARK,
  CHAOS_COMPARE_BENCHMARK,
  LARGE_DEVNET_BENCHMARK,
  SHARED_DEVNET_BENCHMARK,
  ...PERF_BENCHMARKS,
  BUILDS_BENCHMARK,
  SIGNER_COST_BENCHMARK,
  SUBSCRIPTIONS_BENCHMARK,
  PROXIED_BENCHMARK,
  MANY_ADDRESSES_BENCHMARK,
  HISTORY_BENCHMARK,
  CONSOLE_BENCHMARK,
  EXACTLY_ONCE_BENCHMARK,
  SAFETY_BENCHMARK,
  PLANTS_BENCHMARK,
  TAKEOVER_BENCHMARK,
  VIEW_CHANGE_BENCHMARK,
  MUTATION_BENCHMARK,
  PROCESSES_BENCHMARK,
  FAULTS_BENCHMARK,
  MIGRATION_BENCHMARK,
  CLONE_BENCHMARK,
  ATTACK_BENCHMARK,
  DAEMON_BENCHMARK,
  MEMORY_BENCHMARK,
  ...SYNC_BENCHMARKS,
  SYNC_MEMORY_BENCHMARK,
  DISCOVERY_BENCHMARK,
  OVERHEAD_BENCHMARK,
  VERSIONS_BENCHMARK,
  SOAK_BENCHMARK,
  FUZZ_BENCHMARK,
];
