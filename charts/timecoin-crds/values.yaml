# The ClusterRoles timecoin:view, timecoin:edit and timecoin:tasks (docs/guides/kubernetes/operator.md#roles-for-users).
userRoles:
  # Whoever installs them needs their permissions, or the verb escalate on ClusterRoles.
  enabled: true
  # Add them to the built-in roles view, edit and admin. With false, they apply only where you bind them.
  aggregate: true
