// The release check tests.release: runs the release tier of the tests, and reports the result as a benchmark does.

import { spawnSync } from "node:child_process";
import { check } from "../figure.ts";

const { status } = spawnSync("npm", ["run", "test:release"], { stdio: "inherit" });
const pass = status === 0;
const figures = [check("every test of the release tier passes", pass)];
console.log(JSON.stringify({ name: process.argv[2], pass, figures }));
process.exitCode = pass ? 0 : 1;
