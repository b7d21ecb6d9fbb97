// Records what a run tests. The members are asked for their versions before and after the run, so that the requests
// disturb no measurement.

import { availableParallelism, cpus, totalmem } from "node:os";
import type { Genesis } from "@timecoin/protocol/genesis";
import { readStatus } from "@timecoin/sdk/client/ops-client";
import type { Member } from "../plan/member.ts";
import { type Build, flatSettings, type Machine, type Setup, type Tested } from "../plan/tested.ts";
import type { Observations } from "../verdict/observations.ts";
import { buildText } from "../verdict/tested.ts";
import type { UrlOf } from "./member-host.ts";

const STATUS_TIMEOUT_MS = 5_000;

export interface TestedOptions {
  readonly place: Tested["place"];
  readonly members: readonly Member[];
  readonly urlOf: UrlOf;
  readonly genesis: Pick<Genesis, "profile" | "parameters">;
  readonly setup: Setup | undefined;
  /** What the host knows of a member's build. The member's own report outranks it. */
  readonly originOf: (name: string) => Pick<Build, "commit" | "image">;
}

type MemberBuilds = ReadonlyMap<string, Omit<Build, "members">>;

/** A member that does not respond is left out. */
async function readBuilds({ members, urlOf, originOf }: TestedOptions): Promise<MemberBuilds> {
  const entries = members.map(async ({ name, nodeId }) => {
    const url = urlOf(name, "ops");
    const status = url === undefined ? undefined : await readStatus(url, STATUS_TIMEOUT_MS);
    // Another pod may have taken over the address.
    if (status?.self.nodeId !== nodeId) return [];
    const { commit, image } = originOf(name);
    return [[name, { version: status.version, commit: status.commit ?? commit, image }] as const];
  });
  return new Map((await Promise.all(entries)).flat());
}

const grouped = (builds: MemberBuilds): readonly Build[] =>
  [...Map.groupBy(builds, ([, build]) => buildText(build)).values()].flatMap((same) =>
    same.slice(0, 1).map(([, build]) => ({ ...build, members: same.map(([name]) => name) })),
  );

const thisMachine = (): Machine => ({
  model: cpus()[0]?.model.trim() ?? "",
  cores: availableParallelism(),
  memoryBytes: totalmem(),
  // As Kubernetes names it.
  platform: `${process.platform}/${process.arch === "x64" ? "amd64" : process.arch}`,
});

export async function withTested(
  options: TestedOptions,
  run: () => Promise<Observations>,
): Promise<Observations> {
  const { place, members, genesis, setup } = options;
  const before = await readBuilds(options);
  const seen = await run();
  const after = await readBuilds(options);
  const hasChanged = [...after].some(
    ([name, build]) => buildText(before.get(name) ?? build) !== buildText(build),
  );
  const { minBlockMs, emptyBlockIntervalMs, ...rules } = genesis.parameters;
  const validators = members.filter(({ power }) => power > 0).length;
  const chain = { profile: genesis.profile, minBlockMs, emptyBlockIntervalMs, ...rules };
  const tested: Tested = {
    place,
    builds: grouped(before),
    ...(hasChanged && { buildsAtEnd: grouped(after) }),
    settings: { validators, ...flatSettings({ chain }), ...setup?.settings },
    hardware: { runner: thisMachine(), ...(setup?.workers && { workers: setup.workers }) },
  };
  return { ...seen, tested };
}
