# Health checks of Argo CD for networks, tasks and experiments: a merge patch for its ConfigMap argocd-cm.
# docs/guides/kubernetes/gitops.md#deploy-with-flux-or-argo-cd explains it. The script needs none of Lua's optional libraries.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.timecoin.dev_TimeCoinNetwork: &health |
    local status = obj.status or {}
    local conditions = {}
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end

    local function health(state, condition)
      return { status = state, message = condition.reason .. ": " .. condition.message }
    end

    -- A sync with a later wave or a PostSync hook waits while an object is Suspended, and no other sync starts meanwhile.
    -- So a state that a commit ends must be Healthy, or that commit would never be applied.
    local function asRequested(condition)
      return health("Healthy", condition)
    end

    local reconciling, stalled = conditions.Reconciling, conditions.Stalled
    if status.observedGeneration ~= obj.metadata.generation or not reconciling or not stalled then
      return { status = "Progressing", message = "waiting for the TimeCoin operator" }
    end
    if stalled.status == "True" then
      return health("Degraded", stalled)
    end
    if reconciling.status == "True" then
      if reconciling.reason == "Paused" or reconciling.reason == "AwaitingGenesis" then
        return asRequested(reconciling)
      end
      local blocked, refused = conditions.DisruptionBlocked or {}, conditions.ScaleRefused or {}
      if blocked.reason == "AwaitingTurn" then
        return health("Progressing", blocked)
      end
      if refused.reason == "AwaitingTurn" then
        return health("Progressing", refused)
      end
      -- Another party's admission arrives in a commit.
      if obj.spec.consortium and reconciling.reason == "Scaling" and refused.reason == "AwaitingAdmission" then
        return asRequested(refused)
      end
      return health(reconciling.reason == "AwaitingApproval" and "Suspended" or "Progressing", reconciling)
    end

    if obj.kind ~= "TimeCoinNetwork" then
      return health("Healthy", conditions.Complete)
    end

    local ready, progressing = conditions.Ready, conditions.Progressing
    if ready.reason == "Suspended" then
      return asRequested(ready)
    end
    if ready.status ~= "True" then
      return health(ready.status == "False" and "Degraded" or "Progressing", ready)
    end
    if progressing.reason == "Paused" or progressing.reason == "Held" then
      return asRequested(progressing)
    end
    -- Ready stays True through these.
    local troubles = { MemberCrashing = "Degraded", NoPeers = "Degraded", Slow = "Degraded", MemberDown = "Progressing" }
    local doing = status.doing or progressing.reason
    return health(troubles[doing] or "Healthy", { reason = doing, message = progressing.message })
  resource.customizations.health.timecoin.dev_TimeCoinTask: *health
  resource.customizations.health.timecoin.dev_TimeCoinChaos: *health
