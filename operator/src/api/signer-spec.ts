/** Signers, which keep the validators' keys out of their nodes (docs/design/custody.md#signer-pods). */
import * as z from "zod";
import { quantity, rules, text } from "./schema-parts.ts";

const vaultPath = (example: string) =>
  text(128, /^[\w-][\w.-]*(\/[\w-][\w.-]*)*\/?$/, `must be a path in Vault, e.g. ${example}`);

const keyRef = (kind: string, defaultKey: string) =>
  z.object({
    name: text(253, /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, `must be the name of a ${kind}`).describe(
      `Name of the ${kind}, in the same namespace`,
    ),
    key: text(253, /^[\w.-]+$/, `must be a key, e.g. ${defaultKey}`)
      .default(defaultKey)
      .describe(`Key in the ${kind}`),
  });

const ONE_LOGIN = "set exactly one of role and tokenSecretRef";

const VaultSchema = z
  .object({
    address: text(
      300,
      /^https?:\/\/([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?\/?$/,
      "must be a URL without a path, e.g. https://vault.vault.svc:8200",
    ).describe("URL of Vault or OpenBao"),
    role: text(128, /^\w[\w.-]*$/, "must be the name of a role, e.g. timecoin")
      .optional()
      .describe(
        "Role of Vault's Kubernetes login. Bind it to the ServiceAccounts NETWORK-MEMBER-signer",
      ),
    authMount: vaultPath("kubernetes")
      .optional()
      .describe("Path of the Kubernetes login. Defaults to kubernetes"),
    audience: z
      .string()
      .min(1)
      .max(253)
      .optional()
      .describe("Audience of the ServiceAccount's token. Defaults to that of the API server"),
    tokenSecretRef: keyRef("Secret", "token")
      .optional()
      .describe("A Vault token, instead of role. Only the signers mount it"),
    caConfigMapRef: keyRef("ConfigMap", "ca.crt")
      .optional()
      .describe("The authority of Vault's certificate, as PEM. Defaults to the public authorities"),
    mount: vaultPath("transit")
      .optional()
      .describe("Path of the transit engine. Defaults to transit"),
    namespace: vaultPath("team-a").optional().describe("Namespace in Vault"),
    keyPrefix: text(48, /^[A-Za-z0-9][\w-]*$/, "must be letters, digits and dashes, e.g. timecoin")
      .default("timecoin")
      .describe(
        "A new transit key is named PREFIX.NAMESPACE.NETWORK-MEMBER-signer.ID, where ID is the start of the node id. Existing keys keep their names",
      ),
    createKeys: z
      .boolean()
      .default(true)
      .describe(
        "Whether new validator keys are created in Vault. With false they are created in Secrets, so that RotateKey tasks take the validators out of Vault",
      ),
  })
  .refine(
    ({ role, tokenSecretRef }) => (role === undefined) !== (tokenSecretRef === undefined),
    ONE_LOGIN,
  )
  .meta(
    rules(
      { rule: "has(self.role) != has(self.tokenSecretRef)", message: ONE_LOGIN },
      {
        rule: "has(self.role) || !(has(self.authMount) || has(self.audience))",
        message: "authMount and audience need role",
      },
      {
        rule: "!has(self.caConfigMapRef) || self.address.startsWith('https:')",
        message: "caConfigMapRef needs an https address",
      },
    ),
  );

export const SignerSpecSchema = z
  .object({
    vault: VaultSchema.optional().describe(
      "Keeps the keys in the transit engine of Vault or OpenBao. A key that is already in a Secret stays there until a RotateKey task replaces it",
    ),
    storageSize: quantity("1Gi", "1Mi")
      .optional()
      .describe("Size of a signer's new claim, which holds a few kilobytes. Defaults to 1Gi"),
  })
  .optional()
  .describe(
    "Runs a signer for each validator, so that no node has a validator key. With {} the keys stay in Secrets, which only the signers mount. Setting or removing it restarts the validators one at a time",
  );

export const SignersStatusSchema = z
  .object({
    inUse: z.int().min(0).describe("Validators whose nodes use a signer"),
    keysInSecrets: z
      .array(z.string().max(32))
      .max(256)
      .describe("Validators whose private keys are in Secrets, and not in Vault"),
  })
  .optional()
  .describe("Present while spec.validators.signer is set, or a signer is left");
