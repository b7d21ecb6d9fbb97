// Signs tokens as a Kubernetes API server does for a ServiceAccount, and serves its public key on loopback.

import { generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

export const ROLE_ARN = "arn:aws:iam::role/backups";
const AUDIENCE = "sts.amazonaws.com";
const HEADER = { alg: "RS256", kid: "only" };

const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString("base64url");
const allowing = (statement: object) => ({
  Version: "2012-10-17",
  Statement: [{ Effect: "Allow", ...statement }],
});

export class TokenIssuer implements Disposable {
  readonly #keys = generateKeyPairSync("rsa", { modulusLength: 2048 });
  readonly #server = createServer((_request, response) => {
    const key = { ...this.#keys.publicKey.export({ format: "jwk" }), ...HEADER, use: "sig" };
    response
      .writeHead(200, { "content-type": "application/json" })
      .end(JSON.stringify({ keys: [key] }));
  });

  static async start(): Promise<TokenIssuer> {
    const issuer = new TokenIssuer();
    await once(issuer.#server.listen(0, "127.0.0.1"), "listening");
    return issuer;
  }

  get #url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  token(audience = AUDIENCE): string {
    const iat = Math.floor(Date.now() / 1_000) - 60;
    const sub = "system:serviceaccount:chain:backups";
    const claims = { iss: this.#url, sub, aud: [audience], iat, nbf: iat, exp: iat + 3_600 };
    const signed = `${encoded(HEADER)}.${encoded(claims)}`;
    return `${signed}.${sign("sha256", Buffer.from(signed), this.#keys.privateKey).toString("base64url")}`;
  }

  /** Makes the STS of SeaweedFS give ROLE_ARN to these tokens. The role cannot delete. */
  seaweedIam(): object {
    const config = { issuer: this.#url, clientId: AUDIENCE, jwksUri: `${this.#url}/keys` };
    const signingKey = randomBytes(32).toString("base64");
    const trustPolicy = allowing({
      Principal: { Federated: "*" },
      Action: ["sts:AssumeRoleWithWebIdentity"],
    });
    const Action = ["s3:ListBucket", "s3:GetObject", "s3:PutObject"];
    return {
      sts: { issuer: "seaweedfs", signingKey, tokenDuration: "1h", maxSessionLength: "12h" },
      providers: [{ name: "cluster", type: "oidc", enabled: true, config }],
      policy: { defaultEffect: "Deny" },
      policies: [{ name: "no-deletion", document: allowing({ Action, Resource: ["*"] }) }],
      roles: [
        { roleName: "backups", roleArn: ROLE_ARN, trustPolicy, attachedPolicies: ["no-deletion"] },
      ],
    };
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections();
  }
}
