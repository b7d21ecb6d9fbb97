/** The checks of a node port that a Service names. Unlike the real server, this one assigns none. */
import { z } from "zod";
import type { KubeObject } from "../../src/kube/types.ts";
import { invalid } from "./failure.ts";

const Ports = z.object({ ports: z.array(z.object({ nodePort: z.int().optional() })) });

const nodePortsOf = ({ spec }: KubeObject): readonly number[] =>
  (Ports.safeParse(spec).data?.ports ?? []).flatMap(({ nodePort }) => nodePort ?? []);

export function checkNodePorts(service: KubeObject, all: readonly KubeObject[]): void {
  const { name, namespace } = service.metadata;
  const taken = all
    .filter(({ metadata }) => metadata.name !== name || metadata.namespace !== namespace)
    .flatMap(nodePortsOf);
  for (const [index, port] of nodePortsOf(service).entries()) {
    const start = `Service "${name}" is invalid: spec.ports[${index}].nodePort: Invalid value: ${port}: provided port is`;
    if (port < 30_000 || port > 32_767) throw invalid(`${start} not in the valid range`);
    if (taken.includes(port)) throw invalid(`${start} already allocated`);
  }
}
