/** Finds the StorageClasses that keep a filling claim from growing. It reads none while all members have space. */

import type { KubeHttp } from "../../kube/http.ts";
import { KINDS } from "../../kube/kinds.ts";
import { readIfThere } from "../../kube/read-if-there.ts";
import { isRefusal } from "../../kube/refusal.ts";
import type { Facts } from "../../plan/facts.ts";
import { needsSpace } from "../../plan/storage/propose.ts";

export async function readFixedClasses(http: KubeHttp, facts: Facts): Promise<string[]> {
  const filling = facts.members.filter((each) => needsSpace(facts, each));
  const fixed: string[] = [];
  for (const name of new Set(filling.flatMap(({ claim }) => claim?.className ?? []))) {
    try {
      const found = await readIfThere(http, { kind: KINDS.StorageClass, name });
      if (Reflect.get(found ?? {}, "allowVolumeExpansion") !== true) fixed.push(name);
    } catch (error) {
      // The expansion is tried then, and the API server decides.
      if (!isRefusal(error)) throw error;
    }
  }
  return fixed;
}
