// The operator's own runtime against a real API server: the suite that its fake passes, too.

import { systemClock } from "@timecoin/operator/kube/clock";
import { kubeEndpoint } from "@timecoin/operator/kube/connection/endpoint";
import { loadKubeConfig } from "@timecoin/operator/kube/connection/kubeconfig";
import { KubeHttp } from "@timecoin/operator/kube/http";
import { describeKubeConformance } from "@timecoin/operator/test/kube-conformance";
import { ensureCluster } from "../../tools/cluster/cluster.ts";
import { emptyNamespace } from "./setup.ts";

const NAMESPACE = "conformance";

describeKubeConformance("kind", async () => {
  const cluster = await ensureCluster({ name: process.env["TIMECOIN_CLUSTER_NAME"], yes: true });
  const access = await emptyNamespace(cluster, NAMESPACE);
  const { kubeconfigPath: path, context } = cluster;
  const endpoint = kubeEndpoint(loadKubeConfig({ path, context }));
  return {
    http: new KubeHttp({ endpoint, clock: systemClock, random: Math.random }),
    namespace: NAMESPACE,
    dispose: async () => {
      await access.run(["delete", "namespace", NAMESPACE, "--wait=false"]);
    },
  };
});
