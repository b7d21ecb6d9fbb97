/**
 * Restarts on request. Each is an annotation of the pod, so a new value is a new template, and the arbiter
 * replaces the pods in their turn. What a StatefulSet carries already is kept: then `kubectl rollout restart`
 * of one member does what it says, and a spec.restartedAt that is taken away restarts nobody.
 */
import type { BuildContext } from "./context.ts";
import {
  EXPERIMENT_RESTART_ANNOTATION,
  KUBECTL_RESTART_ANNOTATION,
  RESTARTED_ANNOTATION,
} from "./labels.ts";

type Annotations = { readonly [name: string]: unknown };

/** Requests by annotation; empty where nobody ever asked. */
export type Restarts = { readonly [annotation: string]: string };

/** The requests among the annotations of a StatefulSet's pod template. */
export function restartsIn(templateAnnotations: Annotations): Restarts {
  const names = [RESTARTED_ANNOTATION, KUBECTL_RESTART_ANNOTATION, EXPERIMENT_RESTART_ANNOTATION];
  const found = names.map((name) => [name, templateAnnotations[name]] as const);
  return Object.fromEntries(
    found.filter((each): each is [string, string] => typeof each[1] === "string"),
  );
}

/** What the pod is annotated with: the wishes of the spec and of an experiment, and else what its StatefulSet has. */
export function restartAnnotations(
  { spec, status }: BuildContext["network"],
  live: Restarts,
): Restarts {
  const { uid, changes: { rollouts = 0 } = {} } = status.experiment ?? {};
  return {
    ...live,
    ...(spec.restartedAt === undefined ? {} : { [RESTARTED_ANNOTATION]: spec.restartedAt }),
    ...(rollouts === 0 ? {} : { [EXPERIMENT_RESTART_ANNOTATION]: `${uid}/${rollouts}` }),
  };
}
