// Every benchmark by name: the one list that main.ts serves.

import type { Benchmark } from "./benchmark.ts";
import { BUILDS_BENCHMARK } from "./builds/builds-benchmark.ts";
import { CHAOS_EXPERIMENTS_BENCHMARK } from "./chaos/cluster-experiments.ts";
import { BACKUP_BENCHMARK } from "./clusters/backup.ts";
import { CLUSTER_CONSORTIUM } from "./clusters/consortium.ts";
import { CONTINUOUS_BACKUP } from "./clusters/continuous-backup.ts";
import { DISK_FULL_BENCHMARK } from "./clusters/disk-full.ts";
import { SAFETY_BENCHMARK } from "./consensus/seed-benchmarks.ts";
import { VIEW_CHANGE_BENCHMARK } from "./consensus/view-change-benchmark.ts";
import { DAEMON_BENCHMARK } from "./daemon-benchmarks.ts";
import { DISCOVERY_BENCHMARK } from "./discovery/discovery-benchmark.ts";
import { JOBS_BENCHMARK } from "./jobs/jobs-benchmark.ts";
import { LARGE_DEVNET_BENCHMARK, SHARED_DEVNET_BENCHMARK } from "./large-devnet-benchmark.ts";
import { MEMORY_BENCHMARK } from "./memory-benchmarks.ts";
import { ATTACK_BENCHMARK } from "./network/attack-benchmarks.ts";
import { FAULTS_BENCHMARK } from "./network/faults-benchmark.ts";
import { OVERHEAD_BENCHMARK } from "./network/overhead-benchmarks.ts";
import { PROCESSES_BENCHMARK } from "./network/processes-benchmark.ts";
import { SYNC_BENCHMARKS } from "./network/sync-benchmarks.ts";
import { SYNC_MEMORY_BENCHMARK } from "./network/sync-memory-benchmark.ts";
import { ONE_KEY_BENCHMARK } from "./one-key-benchmark.ts";
import { API_COST_BENCHMARK } from "./operator/cost-benchmark.ts";
import { PERF_BENCHMARKS } from "./perf-benchmarks.ts";
import { SIGNER_COST_BENCHMARK } from "./signer/cost-benchmark.ts";
import { SOAK_BENCHMARK } from "./soak-benchmarks.ts";
import { START_BENCHMARK } from "./start-benchmarks.ts";
import { LARGE_STRESS_BENCHMARK, STRESS_BENCHMARK } from "./stress-benchmarks.ts";

export const ALL_BENCHMARKS: readonly Benchmark[] = [
  START_BENCHMARK,
  BACKUP_BENCHMARK,
  CONTINUOUS_BACKUP,
  CLUSTER_CONSORTIUM,
  API_COST_BENCHMARK,
  DISK_FULL_BENCHMARK,
  STRESS_BENCHMARK,
  LARGE_STRESS_BENCHMARK,
  CHAOS_EXPERIMENTS_BENCHMARK,
  LARGE_DEVNET_BENCHMARK,
  SHARED_DEVNET_BENCHMARK,
  ...PERF_BENCHMARKS,
  BUILDS_BENCHMARK,
  JOBS_BENCHMARK,
  SIGNER_COST_BENCHMARK,
  ONE_KEY_BENCHMARK,
  SAFETY_BENCHMARK,
  VIEW_CHANGE_BENCHMARK,
  PROCESSES_BENCHMARK,
  FAULTS_BENCHMARK,
  ATTACK_BENCHMARK,
  DAEMON_BENCHMARK,
  MEMORY_BENCHMARK,
  ...SYNC_BENCHMARKS,
  SYNC_MEMORY_BENCHMARK,
  DISCOVERY_BENCHMARK,
  OVERHEAD_BENCHMARK,
  SOAK_BENCHMARK,
];
