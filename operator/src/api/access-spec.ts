/**
 * External access to the members: the RPC Service, its Ingress or HTTPRoute, their outside peer addresses, and the peers
 * that the NetworkPolicies allow. Only `rpc.idleTimeout`, `rpc.corsOrigins`, `rpc.trustedProxies`, `rpc.ipFamilyPolicy`
 * and setting or removing `p2p.type` can restart the members.
 */
import { MAX_PROXIES } from "@timecoin/runtime/daemon/trusted-proxies";
import { z } from "zod";
import { LabelSelector } from "./affinity.ts";
import { atomic, duration, mapByName, type Rule, rules, text } from "./schema-parts.ts";

const PeerSchema = z
  .object({
    podSelector: LabelSelector.optional().describe(
      "Selects pods by label. Without namespaceSelector, only in the network's namespace",
    ),
    namespaceSelector: LabelSelector.optional().describe(
      "Selects namespaces by label. {} selects all",
    ),
    ipBlock: z
      .object({
        cidr: text(
          43,
          /^[0-9a-fA-F.:]+\/[0-9]{1,3}$/,
          "must be a CIDR range, e.g. 192.0.2.0/24",
        ).describe("CIDR range to allow"),
        except: z
          .array(z.string().max(43))
          .max(16)
          .optional()
          .describe("CIDR ranges to exclude")
          .meta(atomic),
      })
      .optional()
      .describe("Addresses outside the cluster"),
  })
  .meta(
    rules({
      rule: "has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))",
      message: "a peer is either an ipBlock, or pods by podSelector and namespaceSelector",
    }),
  );

export const peers = z.array(PeerSchema).max(32);

const Origin = text(
  300,
  /^([*]|https?:\/\/[^/?#@* ]+\/?)$/,
  "must be an origin without a path, e.g. https://shop.example, or *",
);

export const corsOrigins = (what: string) =>
  z.array(Origin).max(64).optional().describe(what).meta(atomic);

/** The operator checks the values (plan/validation/spec-checks.ts). */
export const trustedProxies = (what: string) =>
  z.array(z.string().max(64)).max(MAX_PROXIES).optional().describe(what).meta(atomic);

export const RESERVED_ANNOTATIONS = "annotations under timecoin.dev/ are reserved for the operator";

const annotationMap = () => z.record(z.string(), z.string().max(8192));
const ANNOTATION_LIMITS = {
  maxProperties: 32,
  ...rules({
    rule: "self.all(key, !key.startsWith('timecoin.dev/'))",
    message: RESERVED_ANNOTATIONS,
  }),
};

const annotations = (what: string) =>
  annotationMap().default({}).describe(what).meta(ANNOTATION_LIMITS);

const Host = text(
  253,
  /^(\*\.)?[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/,
  "must be a DNS name, e.g. rpc.example.org",
).describe("Host name at which clients call RPC");

const GatewaySchema = z.object({
  name: z.string().min(1).max(253).describe("Name of the Gateway"),
  namespace: z
    .string()
    .min(1)
    .max(63)
    .optional()
    .describe("Its namespace. Defaults to the network's"),
  sectionName: z
    .string()
    .min(1)
    .max(253)
    .optional()
    .describe("One of its listeners. Defaults to all that allow the route"),
});

const HttpRouteSchema = z.object({
  host: Host,
  parentRefs: z
    .array(GatewaySchema)
    .min(1)
    .max(8)
    .describe("The Gateways that serve the route. They hold the certificate")
    .meta(atomic),
  timeout: duration("1s", "24h")
    .optional()
    .describe(
      "How long the Gateway waits for a response. A call may wait for 300s. Defaults to the Gateway's own time",
    ),
  annotations: annotations("Annotations of the HTTPRoute, e.g. for external-dns"),
});

const IngressSchema = z.object({
  host: Host,
  className: z
    .string()
    .max(253)
    .default("")
    .describe("IngressClass. Empty means the cluster's default"),
  tlsSecretName: z
    .string()
    .max(253)
    .default("")
    .describe("Secret with the host's TLS certificate. Empty disables TLS"),
  annotations: annotations("Annotations of the Ingress, e.g. for cert-manager"),
});

const loadBalancerClass = () =>
  text(
    253,
    /^([a-z0-9]([a-z0-9.-]*[a-z0-9])?\/)?[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?$/,
    "must be a name with an optional DNS prefix, e.g. service.k8s.aws/nlb",
  )
    .optional()
    .describe(
      "Selects the load balancer's implementation, with type LoadBalancer. An existing load balancer keeps its class until you delete its Service. If unset, a new Service gets the cluster's default",
    );

const CLASS_RULE: Rule = {
  rule: "!has(self.loadBalancerClass) || (has(self.type) && self.type == 'LoadBalancer')",
  message: "loadBalancerClass needs type LoadBalancer",
  fieldPath: ".loadBalancerClass",
};

const RpcSchema = z.object({
  type: z
    .enum(["ClusterIP", "NodePort", "LoadBalancer"])
    .default("ClusterIP")
    .describe(
      "Type of the Service NETWORK-rpc. RPC has no authentication: anyone who can reach it can use it",
    ),
  loadBalancerClass: loadBalancerClass(),
  servedBy: z
    .enum(["All", "FullNodes", "Groups"])
    .default("All")
    .describe(
      "Which members serve clients. FullNodes keeps the load off the validators. Groups takes those in groups, for example so that pruning members and archives are not mixed",
    ),
  groups: z
    .array(z.string().min(1).max(12))
    .max(16)
    .optional()
    .describe(
      "With servedBy Groups, the groups of full nodes that serve clients. A change restarts the members that it adds or removes",
    )
    .meta(atomic),
  annotations: annotations("Annotations of the Service, e.g. for a cloud load balancer"),
  idleTimeout: duration("1s", "24h")
    .optional()
    .describe(
      "How long a member keeps an idle connection open. Must exceed the load balancer's idle timeout. Defaults to the node's 620s. A change restarts the members. A node image that lacks the config key rpc.idleTimeoutMs fails to start if this is set",
    ),
  corsOrigins: corsOrigins(
    "Origins of the web pages that may call RPC and subscribe, or * for all. If unset, no page may. A change restarts the members. A node image that lacks the config key rpc.corsOrigins fails to start if this is set",
  ),
  ipFamilyPolicy: z
    .enum(["SingleStack", "PreferDualStack", "RequireDualStack"])
    .optional()
    .describe(
      "IP family policy of the Service. If unset, a new Service gets the cluster's primary family and an existing one is unchanged. Members restart if they must start listening on IPv6",
    ),
  externalTrafficPolicy: z
    .enum(["Cluster", "Local"])
    .optional()
    .describe(
      "External traffic policy of a NodePort or LoadBalancer. Local keeps the client's address, which from and the limits of a client need. Defaults to Local if from is set, and to Cluster otherwise",
    ),
  ingress: IngressSchema.optional().describe("An Ingress in front of the Service"),
  httpRoute: HttpRouteSchema.optional().describe(
    "An HTTPRoute in front of the Service. It needs the Gateway API's CRDs. status.httpRoute has its state",
  ),
  trustedProxies: trustedProxies(
    "Addresses or ranges of the proxies whose X-Forwarded-For header names the client. If unset, all clients behind a proxy share the limits of one. A change restarts the members that serve RPC. Their image must have the config key rpc.trustedProxies, which is checked as for template.settings",
  ),
  from: peers
    .optional()
    .describe(
      "Who may call RPC at the members that serve it, in addition to the pods of this namespace. If unset, nobody else, or everybody if type, ingress or httpRoute exposes RPC",
    )
    .meta(atomic),
});

const MetricsSchema = z.object({
  from: peers
    .default([
      {
        namespaceSelector: {},
        podSelector: { matchLabels: { "app.kubernetes.io/name": "prometheus" } },
      },
    ])
    .describe("Who may read metrics and status, in addition to the operator")
    .meta(atomic),
});

const peerHost = () =>
  text(
    200,
    /^(([a-z0-9]|[{]member[}])([a-z0-9.-]|[{]member[}])*|\[[0-9a-f:]+\])$/,
    "must be a lowercase DNS name or an IP address without a port, e.g. {member}.p2p.example.org, 192.0.2.7 or [2001:db8::7]",
  );
const peerPort = () => z.int().min(1).max(65_535);

/** The operator checks the annotations, because a rule on a map inside a list exceeds CEL's cost limit. */
const ExposedMemberSchema = z.object({
  name: text(
    19,
    /^[a-z][a-z0-9]{0,11}-(0|[1-9][0-9]{0,5})$/,
    "must be the name of a member, e.g. val-0 or rpc-1",
  ).describe("Name of the member"),
  host: peerHost().optional().describe("Its host, instead of the common one"),
  port: peerPort()
    .optional()
    .describe("Its port, instead of the one from firstPort. A full node needs it if that is set"),
  annotations: annotationMap()
    .optional()
    .describe("Further annotations of its Service, e.g. for a reserved IP address")
    .meta({ maxProperties: 32 }),
});

/** The operator checks that the addresses differ and are in range (plan/peers/peers.ts). */
const P2pSchema = z
  .object({
    type: z
      .enum(["NodePort", "LoadBalancer"])
      .optional()
      .describe(
        "Gives each validator a Service NETWORK-MEMBER-peer of this type, and an outside address. Setting or removing it restarts the members, whose image must have the config key p2p.peersFile. A change of an address restarts none",
      ),
    loadBalancerClass: loadBalancerClass(),
    host: peerHost()
      .optional()
      .describe(
        "Host at which outside peers reach a member. {member} stands for the member's name. The operator creates no DNS record",
      ),
    firstPort: peerPort()
      .optional()
      .describe(
        "Port of val-0. Validator val-N has this port plus N. NodePort requires it. If unset, every load balancer listens on the profile's peer port",
      ),
    members: z
      .array(ExposedMemberSchema)
      .max(150)
      .optional()
      .describe("Addresses of single members. A full node is exposed only if it is listed here")
      .meta(mapByName),
    annotations: annotationMap()
      .optional()
      .describe(
        "Annotations of the Services, e.g. for external-dns. {member} in a value stands for the member's name",
      )
      .meta(ANNOTATION_LIMITS),
    externalTrafficPolicy: z
      .enum(["Cluster", "Local"])
      .optional()
      .describe(
        "External traffic policy of the Services. Defaults to Local, which keeps a peer's address, as from and the limits of a peer need. A node port then works only at the Kubernetes node that runs the member",
      ),
    from: peers
      .optional()
      .describe(
        "Who may connect to the members, in addition to other members. If unset, everybody may connect to the members that type exposes",
      )
      .meta(atomic),
  })
  .meta(
    rules(
      {
        rule: "has(self.type) || (has(self.from) && !has(self.host) && !has(self.firstPort) && !has(self.members) && !has(self.annotations) && !has(self.externalTrafficPolicy))",
        message: "set type to NodePort or LoadBalancer; only from works without it",
        fieldPath: ".type",
      },
      {
        rule: "!has(self.type) || has(self.host)",
        message: "type needs the host at which outside peers reach the members",
        fieldPath: ".host",
      },
      {
        rule: "!has(self.type) || self.type != 'NodePort' || has(self.firstPort)",
        message: "NodePort needs firstPort, e.g. 30100, so that the ports are known in advance",
        fieldPath: ".firstPort",
      },
      CLASS_RULE,
    ),
  );

export const ExposeSchema = z.object({
  rpc: RpcSchema.meta(rules(CLASS_RULE)).prefault({}).describe("How clients reach RPC"),
  p2p: P2pSchema.optional().describe(
    "How external nodes reach the members. If unset, the members accept no external connections",
  ),
  metrics: MetricsSchema.prefault({}).describe("Access to metrics"),
});

export const SERVING_GROUP_RULES: readonly Required<Rule>[] = [
  {
    rule: "has(self.spec.expose.rpc.groups) == (self.spec.expose.rpc.servedBy == 'Groups')",
    message: "servedBy Groups needs groups, and no other value takes them",
    fieldPath: ".spec.expose.rpc.groups",
  },
  {
    rule: "!has(self.spec.expose.rpc.groups) || (self.spec.expose.rpc.groups.all(name, self.spec.fullNodes.exists(group, group.name == name)) && self.spec.fullNodes.exists(group, group.name in self.spec.expose.rpc.groups && (!has(group.replicas) || group.replicas > 0)))",
    message: "groups must name groups in fullNodes, at least one of which has replicas",
    fieldPath: ".spec.expose.rpc.groups",
  },
];
