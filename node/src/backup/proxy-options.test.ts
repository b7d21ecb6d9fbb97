// No request is sent here. e2e/process/s3-client.test.ts uses a real proxy.

import { expect, it } from "vitest";
import { type Env, proxyOf } from "./proxy-options.ts";

const routeOf = (server: string, env: Env, flag?: string) =>
  proxyOf(new URL(server), flag, env)?.url.origin;

it("takes the flag, or else the variable of the server's scheme, the lowercase one first", () => {
  const env = {
    HTTP_PROXY: " plain:3128 ",
    HTTPS_PROXY: "http://upper",
    https_proxy: "https://lower/",
  };
  expect(routeOf("http://s3.example", env)).toBe("http://plain:3128");
  expect(routeOf("https://s3.example", env)).toBe("https://lower");
  expect(routeOf("https://s3.example", { HTTP_PROXY: "plain", HTTPS_PROXY: "" })).toBeUndefined();
  expect(routeOf("https://s3.example", { ...env, NO_PROXY: "*" }, "http://flag")).toBe(
    "http://flag",
  );
});

it.each([
  ["https://a.s3.example", "*", true],
  ["https://a.s3.example", "other, S3.Example", true],
  ["https://a.s3.example", ".s3.example", true],
  ["https://a.s3.example", "*.example:443", true],
  ["https://a.s3.example", "example:9000,3.example,,10.0.0.0/8", false],
  ["https://10.1.2.3:9000", "10.0.0.0/8", true],
  ["https://10.1.2.3:9000", "10.1.2.3:9000", true],
  ["https://10.1.2.3", "2.3,10.1.2.4,10.0.0.0/33,::/0", false],
  ["https://[fd00::1]", "fd00::/8", true],
  ["https://[fd00::1]", "[fd00::1]:443", true],
  ["https://[::1]", "::1", true],
])("for %s, NO_PROXY=%s avoids the proxy: %s", (server, NO_PROXY, isDirect) => {
  expect(routeOf(server, { HTTPS_PROXY: "proxy", NO_PROXY }) === undefined).toBe(isDirect);
});

it("separates the login from the URL", () => {
  const proxy = proxyOf(new URL("https://s3.example"), undefined, {
    HTTPS_PROXY: "me:a%2Fb%@proxy:1",
  });
  expect([proxy?.url.href, proxy?.login]).toEqual([
    "http://proxy:1/",
    { username: "me", password: "a/b%" },
  ]);
});

it.each([
  ["socks5://me:hunter2@proxy", undefined],
  ["http://me:1/hunter2@proxy", undefined],
  ["http://me:hunter2@", undefined],
  ["", "http://me:hunter2@proxy"],
])("refuses the variable %j or the flag %j without repeating it", (HTTPS_PROXY, flag) => {
  const route = () => routeOf("https://s3.example", { HTTPS_PROXY }, flag);
  expect(route).toThrow("must be http://");
  expect(route).not.toThrow("hunter2");
});
