import { describe, expect, it } from "vitest";
import { withSettings } from "./settings.ts";

const TOML = `# proxy_app = "a comment"
proxy_app = "tcp://127.0.0.1:26658"
size = 1

[mempool]
size = 5000
recheck = true
`;

describe("withSettings", () => {
  it("changes a key in its own section alone", () => {
    const settings = { ".proxy_app": "kvstore", "mempool.size": 7, "mempool.recheck": false };
    expect(withSettings(TOML, settings)).toBe(`# proxy_app = "a comment"
proxy_app = "kvstore"
size = 1

[mempool]
size = 7
recheck = false
`);
  });

  it("refuses a key that the file does not have", () => {
    expect(() => withSettings(TOML, { "mempool.sise": 7 })).toThrow("mempool.sise");
    expect(() => withSettings(TOML, { ".recheck": true })).toThrow(".recheck");
  });
});
