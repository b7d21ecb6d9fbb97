/**
 * Restart requests. Each is an annotation of the pod, so a new value changes the template, and the arbiter replaces the
 * pods in turn. Requests that a StatefulSet already carries are kept. That makes `kubectl rollout restart` of one
 * member work, and keeps the removal of spec.restartedAt from restarting anything.
 */
import type { BuildContext } from "../context.ts";
import {
  EXPERIMENT_RESTART_ANNOTATION,
  KUBECTL_RESTART_ANNOTATION,
  RESTARTED_ANNOTATION,
} from "../labels.ts";

type Annotations = { readonly [name: string]: unknown };

/** Requests by annotation name. */
export type Restarts = { readonly [annotation: string]: string };

/** The requests among the annotations of a StatefulSet's pod template. */
export function restartsIn(templateAnnotations: Annotations): Restarts {
  const names = [RESTARTED_ANNOTATION, KUBECTL_RESTART_ANNOTATION, EXPERIMENT_RESTART_ANNOTATION];
  const found = names.map((name) => [name, templateAnnotations[name]] as const);
  return Object.fromEntries(
    found.filter((each): each is [string, string] => typeof each[1] === "string"),
  );
}

/** The pod's restart annotations: those that the spec and an experiment request, on top of the StatefulSet's. */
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
